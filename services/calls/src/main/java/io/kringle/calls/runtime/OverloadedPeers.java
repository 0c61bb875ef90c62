package io.kringle.calls.runtime;

import io.kringle.calls.runtime.CallMessage.ServiceRefused;
import io.kringle.calls.runtime.CallMessage.ServiceRequest;
import io.kringle.ring.BoundedMap;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * What a caller remembers of nodes without room. A node that has refused is <em>closed</em> for the
 * time that it has named, and is not asked. For much longer it is <em>avoided</em>, and is asked
 * after others: a single caller seldom has a second request while a node is closed.
 *
 * <p>A refusal says nothing about more urgent requests. Used in steps of the node.
 */
final class OverloadedPeers {
  private static final int MAX_SIZE = 1_000;

  /** A node is avoided so many times as long as it is closed; so a slow node is avoided longest. */
  private static final int AVOIDED = 100;

  private static final long MAX_AVOIDED_NANOS = Duration.ofSeconds(10).toNanos();

  /** What a refusal says beyond this is not believed. */
  private static final long MAX_CLOSED_MILLIS = Duration.ofMinutes(1).toMillis();

  private final LongSupplier nanos;
  private final BoundedMap<Asked, Refused> refusals = new BoundedMap<>(MAX_SIZE);

  /** When a node failed to stand in for an owner. */
  private final BoundedMap<StandIn, Long> failures = new BoundedMap<>(MAX_SIZE);

  private record Asked(Id node, String service, int priority) {}

  private record StandIn(Peer node, String service) {}

  /** A refusal, and until when it counts, in nanoseconds of the node's clock. */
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

  /** Of the refusals that still count for a request, the one that closes the node longest. */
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

  /** Of the nodes that are not closed the first that is not avoided, or else the least avoided. */
  Optional<Peer> best(List<Peer> nodes, ServiceRequest request) {
    long now = nanos.getAsLong();
    return nodes.stream()
        .filter(
            node -> of(node.id(), request).filter(known -> known.closedUntil() - now > 0).isEmpty())
        .min(
            Comparator.comparingLong(
                node ->
                    of(node.id(), request).map(known -> known.avoidedUntil() - now).orElse(0L)));
  }

  /**
   * Notes that a node lacks the service or does not answer: it stands in for no owner for a while.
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
