package io.kringle.calls.runtime;

import io.kringle.calls.runtime.CallMessage.ServiceRefused;
import io.kringle.calls.runtime.CallMessage.ServiceRequest;
import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Remembers which peers have recently rejected requests. Such a peer is <em>closed</em> for the
 * time that it named, and receives no requests. It is then <em>avoided</em> for much longer, and is
 * tried after other peers, because a single caller rarely has a second request while a peer is
 * closed.
 *
 * <p>A rejection does not apply to requests of higher priority. Used in steps of the node.
 */
final class OverloadedPeers {
  private static final int MAX_SIZE = 1_000;

  /** The ratio of the avoided time to the closed time, so a slow node is avoided longest. */
  private static final int AVOIDED = 100;

  private static final long MAX_AVOIDED_NANOS = Duration.ofSeconds(10).toNanos();

  /** Caps the time that a peer may name. */
  private static final long MAX_CLOSED_MILLIS = Duration.ofMinutes(1).toMillis();

  private final LongSupplier nanos;
  private final BoundedMap<Asked, Refused> refusals = new BoundedMap<>(MAX_SIZE);

  /** The time at which a node last failed as a substitute for an owner. */
  private final BoundedMap<StandIn, Long> failures = new BoundedMap<>(MAX_SIZE);

  private record Asked(Id node, String service, int priority) {}

  private record StandIn(Peer node, String service) {}

  /** A rejection and its expiry, in nanoseconds of the node's clock. */
  record Refused(ServiceRefused refusal, long closedUntil, long avoidedUntil) {}

  OverloadedPeers(LongSupplier nanos) {
    this.nanos = nanos;
  }

  Refused remember(Id node, ServiceRequest request, ServiceRefused refusal) {
    long now = nanos.getAsLong();
    long closed =
        Duration.ofMillis(Math.min(Math.max(0, refusal.retryMillis()), MAX_CLOSED_MILLIS))
            .toNanos();
    long avoided = Math.max(closed, Math.min(AVOIDED * closed, MAX_AVOIDED_NANOS));
    Refused refused = new Refused(refusal, now + closed, now + avoided);
    refusals.putNewest(new Asked(node, request.service(), request.priority()), refused);
    return refused;
  }

  /** Returns the applicable rejection that keeps the node closed longest. */
  Optional<Refused> of(Id node, ServiceRequest request) {
    if (refusals.isEmpty()) {
      return Optional.empty();
    }
    long now = nanos.getAsLong();
    return IntStream.rangeClosed(0, request.priority())
        .mapToObj(priority -> refusals.find(new Asked(node, request.service(), priority)))
        .flatMap(Optional::stream)
        .filter(refused -> refused.avoidedUntil() - now > 0)
        .max(Comparator.comparingLong(refused -> refused.closedUntil() - now));
  }

  /**
   * Returns the first node that is neither closed nor avoided, or else the least avoided open node.
   */
  Optional<Peer> best(List<Peer> nodes, ServiceRequest request) {
    long now = nanos.getAsLong();
    return nodes.stream()
        .filter(
            node -> of(node.id(), request).filter(known -> known.closedUntil() - now > 0).isEmpty())
        .min(
            Comparator.comparingLong(node ->
                of(node.id(), request).map(known -> known.avoidedUntil() - now).orElse(0L)));
  }

  /**
   * Excludes a node as a substitute for a while, because it lacks the service or does not respond.
   */
  void failedToStandIn(Peer node, String service) {
    failures.putNewest(new StandIn(node, service), nanos.getAsLong());
  }

  boolean mayStandIn(Peer node, String service) {
    return failures
        .find(new StandIn(node, service))
        .filter(at -> nanos.getAsLong() - at < MAX_AVOIDED_NANOS)
        .isEmpty();
  }
}
