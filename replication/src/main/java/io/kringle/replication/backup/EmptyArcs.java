package io.kringle.replication.backup;

import io.kringle.common.Callbacks;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.io.Logs;
import io.kringle.replication.Epochs;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Creates a new, empty Raft group (arc) for a key range that has lost all its replicas. The owner
 * of the range's first id does so, which makes concurrent declarations meet at one node. The arc
 * starts a new lineage with this node as its only voter, and then splits and gains members like any
 * other.
 */
public record EmptyArcs(ReplicationContext node, RaftGroups groups) {
  private static final Logger LOG = Logs.get(EmptyArcs.class);
  private static final AskOptions ONCE =
      new AskOptions(Duration.ofSeconds(1), Duration.ofSeconds(1));

  /**
   * Asks the neighbours first: one of them may have owned the id a moment ago, and created the arc.
   */
  public void create(BackupMessage.CreateEmpty request, Consumer<ClientMessage.Reply> reply) {
    Message query = new ClientMessage.ConfigurationRequest(request.arc(), request.range().from());
    Callbacks.<Peer, Result<Message>>gather(
        node.ring.leafSet().peers(),
        (peer, done) -> node.routing.ask(peer, query, ONCE, done),
        results -> decide(request, results.stream().anyMatch(EmptyArcs::hasReplica), reply));
  }

  private static boolean hasReplica(Result<Message> result) {
    return result.fold(ClientMessage.ConfigurationReply.class::isInstance, failure -> false);
  }

  private void decide(
      BackupMessage.CreateEmpty request, boolean isElsewhere, Consumer<ClientMessage.Reply> reply) {
    Arc range = request.range();
    if (!groups.byArc().containsKey(request.arc())) {
      if (isElsewhere || !node.replicas.isFree(range, request.arc())) {
        reply.accept(
            new BackupMessage.Declined(
                Failure.Kind.REFUSED,
                "the range has a replica now: a node has returned, or the range was just declared"
                    + " empty"));
        return;
      }
      if (node.replicas.isSettingAside(range) || node.isDeparting(node.self())) {
        String reason = "the owner of the range cannot take a replica now; retry later";
        reply.accept(new BackupMessage.Declined(Failure.Kind.UNAVAILABLE, reason));
        return;
      }
      begin(request);
    }
    Objects.requireNonNull(groups.byArc().get(request.arc()))
        .replica
        .whenSaved(() -> reply.accept(new BackupMessage.StepTaken(range, true, false)));
  }

  private void begin(BackupMessage.CreateEmpty request) {
    Arc range = request.range();
    Epochs epochs = request.epochs();
    RecoveryFence fence =
        RecoveryFence.ofEmpty(request.arc(), range, epochs.recoveries(), node.world.random());
    long first = fence.generation();
    Configuration alone =
        new Configuration(
            range.from(), range.to(), first, List.of(node.self()), List.of(), Optional.of(fence));
    ArcMarks marks = ArcMarks.startingAt(epochs);

    LOG.warn("Declaring the key range {} empty, because it has lost all its replicas", range);
    node.dataReplaced(range);
    node.doubts.clear(range);
    node.replicas.begin(request.arc(), ArcMeta.startingAt(alone, first, first, marks, 0), true);
    node.counters.recovered++;
  }
}
