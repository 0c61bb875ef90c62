package io.kringle.transport.nat;

import io.kringle.common.BackOff;
import io.kringle.common.BoundedMap;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.PathKind;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NatMessage.PunchAnswer;
import io.kringle.transport.nat.NatMessage.PunchOffer;
import io.kringle.transport.nat.NatMessage.PunchSync;
import java.time.Duration;
import java.util.List;

/**
 * Replaces a relayed connection by a direct one through NATs, with TCP simultaneous open (Ford,
 * Srisuresh, Kegel 2005). The lower id measures the round trip through the relay and makes both
 * sides dial at the same moment, as in libp2p's DCUtR.
 */
final class HolePunching {
  private static final int MAX_PEERS = 1024;
  private static final Duration DIAL_TIME = Duration.ofSeconds(2);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private final NatContext context;
  private final PublicAddress address;
  private final BoundedMap<Id, Upgrade> upgrades = new BoundedMap<>(MAX_PEERS);
  private final BoundedMap<Id, PunchOffer> offers = new BoundedMap<>(MAX_PEERS);
  private long attempts;

  /** The state of the side with the lower id. */
  private static final class Upgrade {
    final BackOff pause;
    int attempt;
    long offeredAt;
    boolean answered;
    boolean hopeless;

    Upgrade(BackOff pause) {
      this.pause = pause;
    }
  }

  HolePunching(NatContext context, PublicAddress address) {
    this.context = context;
    this.address = address;
  }

  void pathOpened(Peer peer, PathKind kind) {
    upgrades.remove(peer.id());
    if (kind == PathKind.RELAYED && context.self().id().compareTo(peer.id()) < 0) {
      Upgrade upgrade = new Upgrade(new BackOff(DIAL_TIME, MAX_PAUSE, context.world.random()));
      upgrades.put(peer.id(), upgrade);
      context.world.after(Duration.ZERO, () -> offer(peer, upgrade));
    }
  }

  private boolean mayPunch(Peer peer) {
    return context.config.punchAttempts() > 0
        && context.path(peer.id()).filter(path -> path.kind() == PathKind.RELAYED).isPresent();
  }

  /**
   * Whether the peer could dial too. A dial from one side alone leaves state in a Linux router that
   * can spoil the attempts of the next two minutes.
   */
  private boolean isReady() {
    return context.self().endpoint().isDialable() || !address.isUnknown();
  }

  private void offer(Peer peer, Upgrade upgrade) {
    if (!upgrade.equals(upgrades.get(peer.id()))) {
      return;
    }
    if (!mayPunch(peer) || upgrade.attempt == context.config.punchAttempts()) {
      upgrades.remove(peer.id());
      return;
    }
    if (upgrade.hopeless) {
      // A NAT may seem symmetric just after it was reset. Try once more, with renewed reports.
      upgrade.hopeless = false;
      upgrade.attempt = context.config.punchAttempts() - 1;
      context.world.after(NatConfig.RENEWAL.multipliedBy(2), () -> offer(peer, upgrade));
      return;
    }
    upgrade.attempt++;
    upgrade.offeredAt = context.world.now();
    upgrade.answered = false;
    if (isReady()) {
      context.world.send(peer, new PunchOffer(upgrade.attempt, address.punchable()));
    }
    context.world.after(DIAL_TIME.plus(upgrade.pause.next()), () -> offer(peer, upgrade));
  }

  void offered(Peer from, PunchOffer offer) {
    if (mayPunch(from) && isReady()) {
      offers.putNewest(from.id(), offer);
      context.world.send(
          from, new PunchAnswer(offer.attempt(), address.punchable(), address.isSymmetric()));
    }
  }

  void answered(Peer from, PunchAnswer answer) {
    Upgrade upgrade = upgrades.get(from.id());
    if (upgrade == null || upgrade.answered || upgrade.attempt != answer.attempt()) {
      return;
    }
    upgrade.answered = true;
    // The first attempt is worth making even so: the two may share a private network.
    upgrade.hopeless = answer.symmetric() || address.isSymmetric();
    context.world.send(from, new PunchSync(answer.attempt()));
    Duration oneWay = Duration.ofNanos((context.world.now() - upgrade.offeredAt) / 2);
    context.world.after(oneWay, () -> punch(from, answer.addresses()));
  }

  void synchronize(Peer from, PunchSync sync) {
    PunchOffer offer = offers.remove(from.id());
    if (offer != null && offer.attempt() == sync.attempt()) {
      punch(from, offer.addresses());
    }
  }

  private void punch(Peer peer, List<Endpoint> addresses) {
    if (mayPunch(peer)) {
      attempts++;
      context
          .candidates
          .admit(peer.id(), addresses)
          .forEach(to -> context.sockets().punch(peer.id(), to, DIAL_TIME));
    }
  }

  long attempts() {
    return attempts;
  }
}
