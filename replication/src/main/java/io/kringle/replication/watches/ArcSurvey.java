package io.kringle.replication.watches;

import io.kringle.replication.StorageReader;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.watches.HintMessage.ArcReport;
import io.kringle.replication.watches.HintMessage.CollectArc;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds out which key prefixes may have records in a Raft group (arc), so that a new watch can skip
 * the group. It may name too many, but never omits one that has a record. It also names those with
 * recent changes, so that the watch begins after the deletions that the next report will list.
 */
public final class ArcSurvey {
  /** The key index also has the keys of the node's other arcs. With this many, the watcher asks. */
  private static final int MAX_KEYS = 16;

  private final Replica replica;
  private final ChangeHistory history;
  private final CollectArc request;

  ArcSurvey(Replica replica, ChangeHistory history, CollectArc request) {
    this.history = history;
    this.replica = replica;
    this.request = request;
  }

  /** Has no side effects, so it also serves as its own dry run. */
  ClientMessage.Reply answer(StorageReader reader) {
    Arc arc = replica.range();
    if (!arc.contains(request.at())) {
      return ClientMessage.NotLeader.UNKNOWN;
    }
    List<Hint> recent = history.report(arc, any -> true, ChangeHistory.MAX_HINTS).hints();
    List<Hint> found =
        request.prefixes().stream()
            .filter(
                prefix ->
                    recent.stream().anyMatch(hint -> hint.mayBeginWith(prefix))
                        || mayHaveRecords(reader, arc, prefix))
            .map(prefix -> new Hint(prefix, false, arc, 0, replica.known()))
            .toList();
    return new ArcReport(arc, new Report(0, found, List.of(), List.of()));
  }

  private static boolean mayHaveRecords(StorageReader reader, Arc arc, String prefix) {
    List<String> keys = new ArrayList<>();
    reader.keys(prefix, "", key -> keys.add(key) && keys.size() < MAX_KEYS);
    return keys.size() == MAX_KEYS || keys.stream().map(Id::ofKey).anyMatch(arc::contains);
  }
}
