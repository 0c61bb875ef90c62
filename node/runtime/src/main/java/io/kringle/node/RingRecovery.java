package io.kringle.node;

import io.kringle.MemberList;
import io.kringle.RecoveryConsent;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.NodeMessage.NodeDescription;
import io.kringle.replication.Recovery;
import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Recovers all unavailable key ranges (arcs) of the ring, each on its best replica. A node refuses
 * the recovery if another replica is better, so this class asks them in turn.
 */
record RingRecovery(Routing routing, LostRanges.Walk walk) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Implements {@link io.kringle.Kringle#recoverAll}. A node recovers one arc at a time. */
  void start(RecoveryConsent consent, Consumer<Result<List<Recovery>>> done) {
    walk.start(
        Arc.CIRCLE,
        TIMEOUT,
        (ring, nodes) ->
            Async.all(unavailable(ring), 1, arc -> onBest(arc, consent, holders(arc, nodes)))
                .start(result -> done.accept(result.fold(Result::ok, RingRecovery::stopped))));
  }

  private static Result<List<Recovery>> stopped(Failure failure) {
    return Result.failed(
        failure.kind(),
        failure.message()
            + ". If you accepted the loss of data, other arcs may have been recovered already:"
            + " repeat the command for the rest");
  }

  private static List<Long> unavailable(MemberList ring) {
    return ring.arcs().stream()
        .filter(arc -> arc.health().equals("unavailable"))
        .map(arc -> Long.parseUnsignedLong(arc.number(), 16))
        .toList();
  }

  private static List<Peer> holders(long arc, Collection<NodeDescription> nodes) {
    return nodes.stream()
        .filter(node -> node.arcs().stream().anyMatch(replica -> replica.number() == arc))
        .map(NodeDescription::self)
        .toList();
  }

  /** If all replicas refuse, the result has the obstacles of each. */
  private Async<Recovery> onBest(long arc, RecoveryConsent consent, List<Peer> holders) {
    Message request = new NodeMessage.RecoverArc(arc, consent);
    Async<Recovery> first =
        done ->
            routing.ask(
                holders.get(0),
                request,
                AskOptions.within(TIMEOUT).atMostOnce(),
                result -> done.accept(result.then(RingRecovery::outcome)));
    List<Peer> others = holders.subList(1, holders.size());
    return first.then(found ->
        found.obstacles().isEmpty() || others.isEmpty()
            ? Async.of(found)
            : onBest(arc, consent, others).map(next -> next.after(found)));
  }

  private static Result<Recovery> outcome(Message reply) {
    if (reply instanceof Recovery found) {
      return Result.ok(found);
    }
    return Result.failed(
        Failure.Kind.UNAVAILABLE,
        reply instanceof NodeMessage.RecoveryFailed failed
            ? failed.reason()
            : "unexpected reply to a recovery");
  }
}
