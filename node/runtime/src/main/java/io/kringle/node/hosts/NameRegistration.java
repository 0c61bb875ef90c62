package io.kringle.node.hosts;

import io.kringle.common.Alarm;
import io.kringle.common.BackOff;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.hosts.HostMessage.Offer;
import io.kringle.node.hosts.HostMessage.Register;
import io.kringle.node.hosts.HostMessage.Registered;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.service.ClientProfile;
import io.kringle.ring.Event;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps this node in the registry of one name that it hosts. One request is in flight at a time.
 */
final class NameRegistration {
  private static final Duration CLIENT_INTERVAL = Duration.ofSeconds(10);

  /** Longer, because every member of a large ring may host a name. */
  private static final Duration MEMBER_INTERVAL = Duration.ofSeconds(60);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final AskOptions OPTIONS =
      new AskOptions(Duration.ofSeconds(2), Duration.ofMillis(500));

  Offer offer;

  private final LayerContext node;
  private final ClientProfile profile;
  private final Consumer<Peer> onWanted;
  private final Alarm renewal;
  private Optional<Peer> registry = Optional.empty();
  private Optional<String> refusal = Optional.empty();
  private Duration backOff = RETRY_DELAY;
  private boolean isInFlight;
  private boolean isEnded;

  /** {@code onWanted} receives the members that use the name. */
  NameRegistration(LayerContext node, ClientProfile profile, Offer offer, Consumer<Peer> onWanted) {
    this.node = node;
    this.profile = profile;
    this.offer = offer;
    this.onWanted = onWanted;
    renewal = new Alarm(node.world(), this::renew);
    renewal.within(Duration.ZERO);
  }

  static Duration interval(Peer host) {
    return host.isClient() ? CLIENT_INTERVAL : MEMBER_INTERVAL;
  }

  void renewSoon() {
    renewal.within(RETRY_DELAY);
  }

  void lost(Peer peer) {
    if (registry.filter(known -> known.id().equals(peer.id())).isPresent()) {
      registry = Optional.empty();
      renewSoon();
    }
  }

  private void renew() {
    if (isEnded) {
      return;
    }
    if (isInFlight) {
      renewSoon();
      return;
    }
    isInFlight = true;
    send(true, result -> result.ifOkOrElse(this::registered, this::failed));
  }

  private void send(boolean isHosted, Consumer<Result<Message>> done) {
    Name name = offer.name();
    node.routing().ask(name.position(), new Register(name, profile, isHosted), OPTIONS, done);
  }

  private void registered(Message response) {
    isInFlight = false;
    refusal = Optional.empty();
    backOff = RETRY_DELAY;
    renewal.within(interval(node.ring().self()));
    if (!isEnded && response instanceof Registered registered) {
      registry = Optional.of(registered.registry());
      registered.members().forEach(onWanted);
    }
  }

  private void failed(Failure failure) {
    isInFlight = false;
    if (failure.kind() == Failure.Kind.PERMISSION_DENIED) {
      if (refusal.isEmpty()) {
        node.world()
            .report(
                Event.of("hosting-refused")
                    .with("name", offer.name())
                    .with("reason", failure.message()));
      }
      refusal = Optional.of(failure.message());
      renewal.within(CLIENT_INTERVAL);
    } else {
      renewal.within(backOff);
      backOff = BackOff.grow(backOff, 2, Duration.ofSeconds(1));
    }
  }

  /** Returns why the ring does not accept this node as a host of the name. */
  Optional<String> refusal() {
    return refusal;
  }

  /** Withdraws the name. If that is lost, its entry expires. */
  void end() {
    isEnded = true;
    if (refusal.isEmpty()) {
      send(false, ignored -> {});
    }
  }
}
