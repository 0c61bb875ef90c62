package io.kringle.replication.transactions;

import io.kringle.common.Result;
import io.kringle.replication.Edit.Settle.Step;
import io.kringle.replication.Transactions;
import io.kringle.replication.arcs.RaftGroups;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.RecordRows;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finishes or aborts the transactions whose staged writes (intents) have outlasted {@link
 * Transactions#INTENT_TIMEOUT} in a key range that this node leads. The primary's log orders an
 * abort and the coordinator's commit, so it is safe to recover any transaction at any time.
 */
final class IntentRecovery {
  /** Further overdue intents wait for the next check. */
  private static final int MAX_RUNNING = 4_096;

  /** The same for the other keys of primaries, each of which takes a request. */
  private static final int MAX_OTHERS = 4_096;

  private final ReplicationContext node;
  private final RaftGroups groups;
  private final KnownIntents intents;
  private final IntentRequests requests;
  private final Set<String> running = new HashSet<>();
  private int runningOthers;
  private long recovered;

  IntentRecovery(
      ReplicationContext node, RaftGroups groups, KnownIntents intents, IntentRequests requests) {
    this.intents = intents;
    this.node = node;
    this.groups = groups;
    this.requests = requests;
  }

  long recovered() {
    return recovered;
  }

  List<Transactions.StuckIntent> stuck() {
    List<Transactions.StuckIntent> stuck = new ArrayList<>();
    for (String key : intents.keys()) {
      Duration age = intents.age(key);
      if (age.compareTo(Transactions.INTENT_STUCK_AFTER) >= 0
          && leading(Id.ofKey(key)).isPresent()) {
        stuck.add(new Transactions.StuckIntent(key, age));
      }
    }
    return stuck;
  }

  void check() {
    intents.keys().forEach(this::check);
  }

  private void check(String key) {
    Id id = Id.ofKey(key);
    if (groups.at(id).isEmpty()) {
      intents.forget(key);
    } else if (leading(id).filter(replica -> isOverdue(replica, key)).isPresent()
        && running.size() < MAX_RUNNING
        && running.add(key)
        && !node.waiting.inOrder(
            id, key.length(), RecordRows.reads(node.codec, id, key), () -> examine(id, key))) {
      running.remove(key);
    }
  }

  private Optional<Replica> leading(Id id) {
    return groups.settled(id).map(leader -> leader.replica);
  }

  private boolean isOverdue(Replica replica, String key) {
    return intents.isOverdue(key, replica.clock.now());
  }

  private void examine(Id id, String key) {
    Optional<Replica> replica = leading(id);
    Optional<StoredState> state = replica.flatMap(here -> RecordRows.read(here, id, key));
    state.ifPresent(current -> intents.note(key, current));
    state
        .flatMap(StoredState::intent)
        .filter(intent -> isOverdue(replica.orElseThrow(), key))
        .filter(intent -> runningOthers + intent.others().size() <= MAX_OTHERS)
        .ifPresentOrElse(
            intent -> recover(key, intent.transaction(), intent.primary(), intent.others()),
            () -> running.remove(key));
  }

  private void recover(String key, long transaction, String primary, List<String> others) {
    boolean isPrimary = key.equals(primary);
    runningOthers += others.size();
    Consumer<Result<List<Boolean>>> done =
        result -> {
          runningOthers -= others.size();
          running.remove(key);
          recovered += isPrimary && result.isOk() ? 1 : 0;
        };
    Consumer<List<Boolean>> decided =
        decision -> {
          boolean isCommitted = decision.get(0);
          if (isPrimary && isCommitted) {
            requests.finish(transaction, primary, others, done);
          } else {
            Step step = isCommitted ? Step.APPLY : Step.ABORT;
            requests.settleAll(isPrimary ? others : List.of(key), transaction, step, done);
          }
        };
    requests.settleAll(
        List.of(primary), transaction, Step.ABORT, result -> result.proceed(done, decided));
  }
}
