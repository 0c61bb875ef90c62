package io.kringle.replication.arcs.leader;

import io.kringle.common.Result;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage.NeighboursReply;
import io.kringle.replication.messages.ClientMessage.NeighboursRequest;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds the nodes near the start of a key range (arc), so that its leader can place replicas. The
 * leader's leaf set has them, unless so many nodes have joined that it no longer includes the
 * owner, or zones call for a replica beyond it. Then the leader requests the owner's leaf set, and
 * the owner learns which leader to name to callers.
 *
 * <p>Invariant: one request at a time, and none within {@link #FRESH} of the last request or reply.
 */
final class NeighbourhoodLookup {
  private static final Duration FRESH = Duration.ofSeconds(1);
  private static final AskOptions TIMEOUT = new AskOptions(FRESH, FRESH);

  private final ReplicationContext node;
  private final Leadership leadership;
  private Optional<NeighboursReply> reply = Optional.empty();
  private boolean inFlight;
  private long freshUntil;

  NeighbourhoodLookup(ReplicationContext node, Leadership leadership) {
    this.node = node;
    this.leadership = leadership;
    this.freshUntil = node.world.now();
  }

  /** Returns the neighbourhood, or starts a lookup after which the placement reruns. */
  Optional<Neighbourhood> around(Configuration now) {
    Neighbourhood near = Neighbourhood.of(node, now.members());
    Id from = now.arc().from();
    int count = node.config.replicas();
    if (near.isEmpty() || near.shows(from, count)) {
      return Optional.of(near).filter(each -> !each.isEmpty());
    }
    if (!inFlight && node.world.now() >= freshUntil) {
      query(now);
      return Optional.empty();
    }
    return reply
        .map(around -> Neighbourhood.of(node, around, now.members()))
        .filter(far -> far.shows(from, count));
  }

  private void query(Configuration now) {
    inFlight = true;
    reply = Optional.empty();
    node.routing.ask(
        now.arc().from(), new NeighboursRequest(now.arc(), node.self()), TIMEOUT, this::onReply);
  }

  private void onReply(Result<Message> result) {
    inFlight = false;
    freshUntil = node.world.now() + FRESH.toNanos();
    if (result instanceof Result.Ok<Message> ok && ok.value() instanceof NeighboursReply around) {
      reply = Optional.of(around);
      leadership.reconcile();
    }
  }
}
