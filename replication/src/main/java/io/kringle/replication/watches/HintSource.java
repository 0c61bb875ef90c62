package io.kringle.replication.watches;

import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.watches.HintMessage.ArcReport;
import io.kringle.replication.watches.HintMessage.CollectArc;
import io.kringle.replication.watches.HintMessage.Noted;
import io.kringle.replication.watches.HintMessage.Raise;
import io.kringle.replication.watches.HintMessage.Recall;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tells watchers which keys have changed, at a Raft leader: the recent ones on request, and later
 * ones to the node that has asked last.
 */
public final class HintSource {
  private static final Duration LIFETIME = Duration.ofSeconds(10);
  private static final AskOptions PUSH = AskOptions.within(Duration.ofSeconds(1));
  private static final AskOptions RECALL = AskOptions.within(Duration.ofMillis(500));
  private static final int MIN_HINTS = 8;

  /** The hints of a batch for further hubs take the way through the tree. */
  private static final int MAX_HUBS = 16;

  private final Replica replica;
  private final ChangeHistory history;
  private final ReplicationContext node;
  private final HintQueue queue;
  private final HubHints delivered;
  private HintDemand demand = HintDemand.NONE;
  private Cell cell = Cell.ROOT;
  private long askedAt;
  private boolean hasRecalled;

  HintSource(Replica replica, ChangeHistory history) {
    this.history = history;
    this.replica = replica;
    this.node = replica.node;
    this.queue =
        new HintQueue(
            node.world, hints -> Hints.merged(hints, replica.range(), maxHints()), this::push);
    this.delivered = new HubHints(node.world);
  }

  /** Sends each hint to the hubs that want it, and up the tree unless that serves everyone. */
  private void push(List<Hint> hints) {
    Map<Cell, List<Hint>> byHub = new LinkedHashMap<>();
    List<Hint> raised = new ArrayList<>();
    for (Hint hint : hints) {
      List<Cell> hubs = demand.hubs(hint.text());
      long added = hubs.stream().filter(hub -> !byHub.containsKey(hub)).count();
      boolean isDirect = hint.exact() && byHub.size() + added <= MAX_HUBS;
      if (isDirect) {
        hubs.forEach(hub -> byHub.computeIfAbsent(hub, any -> new ArrayList<>()).add(hint));
      }
      if (!isDirect || demand.keys().wants(hint)) {
        raised.add(hint);
      }
    }
    byHub.forEach(this::pushToHub);
    if (!raised.isEmpty()) {
      node.routing.ask(cell.centre(), new Raise(cell, raised), PUSH, result -> {});
    }
  }

  private void pushToHub(Cell hub, List<Hint> hints) {
    node.routing.ask(
        hub.centre(),
        new Raise(hub, hints),
        PUSH,
        result -> {
          if (result instanceof Result.Ok<Message> ok && ok.value() instanceof Noted) {
            delivered.add(hub, hints);
          }
        });
  }

  /** Whether a report must list a change. */
  private boolean isOwed(Hint hint, HintDemand asked) {
    return asked.wants(hint)
        && (!hint.exact()
            || asked.keys().wants(hint)
            || !asked.hubs(hint.text()).stream().allMatch(hub -> delivered.has(hub, hint)));
  }

  /** Forgets the deliveries, because the log indexes may be used again. */
  void reset() {
    delivered.clear();
  }

  /** The more prefixes are watched, the more hints it takes to tell their watchers apart. */
  private int maxHints() {
    int texts = demand.keys().prefixes().size() + demand.directories().prefixes().size();
    return Math.min(ChangeHistory.MAX_HINTS, MIN_HINTS + 2 * texts);
  }

  /**
   * Handles a request that arrived before leadership was confirmed.
   *
   * @param ownStart the index of this term's first entry
   */
  void report(CollectArc request, long ownStart, Consumer<ClientMessage.Reply> done) {
    if (!replica.range().contains(request.at())) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    HintDemand asked = HintDemand.of(request.prefixes(), request.directories());
    demand = asked;
    delivered.expire();
    cell = request.cell();
    askedAt = node.world.now();
    Arc arc = replica.range();
    Predicate<Hint> isWanted = hint -> isOwed(hint, asked);
    recall(
        arc,
        ownStart,
        () -> done.accept(new ArcReport(arc, history.report(arc, isWanted, maxHints()))));
  }

  /**
   * A replica that began with a snapshot asks the others what had changed before. Otherwise every
   * watcher in the ring would have to poll it.
   */
  private void recall(Arc arc, long ownStart, Runnable done) {
    if (hasRecalled || history.isComplete(arc)) {
      done.run();
      return;
    }
    Consumer<Report> filler = history.filler(arc);
    Callbacks.<Peer, Result<Message>>gather(
        replica.configuration().voters().stream()
            .filter(voter -> !node.isSelf(voter) && node.isPresent(voter))
            .toList(),
        (voter, answered) ->
            node.routing.ask(node.current(voter), new Recall(arc, ownStart), RECALL, answered),
        results -> {
          hasRecalled = true;
          for (Result<Message> result : results) {
            if (result instanceof Result.Ok<Message> ok && ok.value() instanceof Report report) {
              filler.accept(report);
            }
          }
          done.run();
        });
  }

  void applied(List<DecodedRow> touched) {
    if (node.world.now() - askedAt < LIFETIME.toNanos()) {
      for (DecodedRow record : touched) {
        if (demand.keys().covers(record.key()) || demand.directories().covers(record.key())) {
          LargeRecord.stateOf(record.value())
              .ifPresent(
                  state -> queue.add(Hints.of(record.key(), replica.range(), state.announced())));
        }
      }
    }
  }
}
