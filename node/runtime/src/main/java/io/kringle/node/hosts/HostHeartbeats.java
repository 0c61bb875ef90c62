package io.kringle.node.hosts;

import io.kringle.common.Alarm;
import io.kringle.common.Result;
import io.kringle.node.hosts.HostMessage.Demand;
import io.kringle.node.hosts.HostMessage.Heartbeat;
import io.kringle.node.hosts.HostMessage.Name;
import io.kringle.node.hosts.HostMessage.Offer;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Offers this node's names to one member that uses them, each second. That also keeps a connection
 * open, through which the member reaches a host that has no address.
 *
 * <p>Invariant: unless the member is lost, the heartbeats end only after it has confirmed that it
 * has no name of this node left, and waits for no response. A drain therefore loses no request.
 */
final class HostHeartbeats {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The interval while only responses are outstanding, and after a failure. */
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(100);

  private static final AskOptions OPTIONS =
      new AskOptions(Duration.ofSeconds(2), Duration.ofMillis(250));

  /** After so many failures in a row, the member must ask the registry again. */
  private static final int MAX_FAILURES = 5;

  private final LayerContext node;
  private final Peer member;
  private final long session;
  private final Predicate<Name> isAvoided;
  private final Runnable onEnd;
  private final Map<Name, Offer> offers = new LinkedHashMap<>();
  private final Alarm next;
  private boolean isInFlight;

  /** Whether the heartbeat in flight is out of date. */
  private boolean hasChanged;

  private boolean isEnded;
  private int failures;

  HostHeartbeats(
      LayerContext node, Peer member, long session, Predicate<Name> isAvoided, Runnable onEnd) {
    this.isAvoided = isAvoided;
    this.node = node;
    this.member = member;
    this.session = session;
    this.onEnd = onEnd;
    next = new Alarm(node.world(), this::send);
  }

  /** Offers a name, and does so now if the member has just asked for it. */
  void offer(Offer offer) {
    offers.put(offer.name(), offer);
    changed();
  }

  /** Replaces or withdraws a name, if the member has it. */
  void update(Name name, Optional<Offer> offer) {
    if (offers.remove(name) != null) {
      offer.ifPresent(current -> offers.put(name, current));
      changed();
    }
  }

  /** Sends a heartbeat now. */
  void changed() {
    hasChanged = true;
    next.within(Duration.ZERO);
  }

  private void send() {
    if (isInFlight || isEnded) {
      return;
    }
    isInFlight = true;
    hasChanged = false;
    List<Name> avoided = offers.keySet().stream().filter(isAvoided).toList();
    Heartbeat beat =
        new Heartbeat(
            session,
            List.copyOf(offers.values()),
            avoided.isEmpty() ? Optional.empty() : Optional.of(avoided));
    node.routing().ask(member, beat, OPTIONS, this::answered);
  }

  private void answered(Result<Message> result) {
    isInFlight = false;
    if (!(result instanceof Result.Ok<Message> ok && ok.value() instanceof Demand demand)) {
      continueUnless(++failures >= MAX_FAILURES || offers.isEmpty(), SHORT_INTERVAL);
      return;
    }
    failures = 0;
    if (hasChanged) {
      send();
      return;
    }
    demand.unwanted().forEach(offers::remove);
    continueUnless(
        offers.isEmpty() && !demand.isWaiting(), offers.isEmpty() ? SHORT_INTERVAL : INTERVAL);
  }

  private void continueUnless(boolean isOver, Duration delay) {
    if (isOver) {
      isEnded = true;
      onEnd.run();
    } else {
      next.within(delay);
    }
  }
}
