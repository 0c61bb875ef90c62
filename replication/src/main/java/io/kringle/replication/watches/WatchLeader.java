package io.kringle.replication.watches;

import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.watches.HintMessage.ArcReport;
import io.kringle.replication.watches.HintMessage.CollectArc;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tells watchers about the changed records of a key range that this node leads. */
final class WatchLeader implements LeaderDuty {
  /** The key index also has the keys of the node's other arcs. With this many, the watcher asks. */
  private static final int MAX_KEYS = 16;

  private final ArcLeader leader;
  private final ChangeHistory history;
  private final WatchHub watches;
  private final HintSource hints;

  WatchLeader(ArcLeader leader, ChangeHistory history) {
    this.leader = leader;
    this.history = history;
    this.watches = new WatchHub(leader, history);
    this.hints = new HintSource(leader.replica, history);
  }

  void watch(WatchMessage.WatchRequest request, Consumer<ClientMessage.Reply> done) {
    Id sender = leader.replica.node.callers.sender();
    ReadQueue.Read poll = leader.unlessClosed(reply -> watches.handle(sender, request, reply));
    Reads rows = from -> watches.dryRun(from, request);
    Runnable start = () -> leader.confirmArrival(poll, done);
    if (request.exact()) {
      leader.inOrder(request.at(), request.text().length(), rows, start, done);
    } else {
      leader.inAnyOrder(request.text().length(), rows, start, done);
    }
  }

  void report(CollectArc request, Consumer<ClientMessage.Reply> done) {
    if (request.isSurvey()) {
      ReadQueue.Read read =
          leader.unlessClosed(reply -> reply.accept(survey(request, leader.replica.node.storage)));
      int bytes = request.prefixes().stream().mapToInt(String::length).sum();
      leader.inAnyOrder(
          bytes, from -> survey(request, from), () -> leader.readIndex(read, done), done);
    } else {
      leader.confirmArrival(
          leader.unlessClosed(reply -> hints.report(request, leader.leadership.ownStart(), reply)),
          done);
    }
  }

  @Override
  public void replied(List<DecodedRow> changed) {
    watches.applied(changed);
    hints.applied(changed);
  }

  @Override
  public void reset() {
    hints.reset();
  }

  @Override
  public void endReads() {
    watches.end();
  }

  /**
   * Finds out which key prefixes may have records here, so that a new watch can skip the arc. It
   * may name too many, but never omits one that has a record. It also names those with recent
   * changes, so that the watch begins after the deletions that the next report will list. It has no
   * side effects, so it also serves as its own dry run.
   */
  private ClientMessage.Reply survey(CollectArc request, StorageReader reader) {
    Arc arc = leader.replica.range();
    if (!arc.contains(request.at())) {
      return ClientMessage.NotLeader.UNKNOWN;
    }
    List<Hint> recent = history.report(arc, any -> true, ChangeHistory.MAX_HINTS).hints();
    List<Hint> found =
        request.prefixes().stream()
            .filter(prefix ->
                recent.stream().anyMatch(hint -> hint.mayBeginWith(prefix))
                    || mayHaveRecords(reader, arc, prefix))
            .map(prefix -> new Hint(prefix, false, arc, 0, leader.replica.known()))
            .toList();
    return new ArcReport(arc, new Report(0, found, List.of(), List.of()));
  }

  private static boolean mayHaveRecords(StorageReader reader, Arc arc, String prefix) {
    List<String> keys = new ArrayList<>();
    reader.keys(
        prefix, "", key -> !StorageKeys.isReserved(key) && keys.add(key) && keys.size() < MAX_KEYS);
    return keys.size() == MAX_KEYS || keys.stream().map(Id::ofKey).anyMatch(arc::contains);
  }
}
