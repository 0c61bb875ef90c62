package io.kringle.replication.records;

import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;

/** Expires records at the leader when their time to live ends. */
final class ExpiryQueue {
  private static final int CAPACITY = 65_536;
  private static final int BATCH_SIZE = 256;
  private static final long RETRY_MILLIS = 1_000;
  private static final long LOADING_MILLIS = 5;

  private final Replica replica;
  private final ArcLeader leader;
  private final DueQueue due;
  private int loading;

  ExpiryQueue(ArcLeader leader) {
    this.replica = leader.replica;
    this.leader = leader;
    this.due = new DueQueue(replica.node.world, replica.clock::now, CAPACITY, key -> 1, this::run);
  }

  void update(String key, StoredState state) {
    if (state.expires() != 0 && state.value().isPresent() && state.intent().isEmpty()) {
      due.put(new DueQueue.Due(state.expires(), key, 0));
      due.schedule(0);
    } else {
      due.remove(key);
    }
  }

  /** Whether a record is waiting to expire. */
  boolean hasDeadline() {
    return !due.isEmpty() || due.firstDropped() != Long.MAX_VALUE;
  }

  /** Whether records have expired for which the queue had no room. */
  boolean needsSweep() {
    return !due.isHalfFull() && due.firstDropped() < replica.clock.now();
  }

  void sweepBegins() {
    due.forgetDropped();
  }

  private void run() {
    if (!leader.leadership.mayPropose()) {
      due.schedule(RETRY_MILLIS);
      return;
    }
    long now = replica.clock.now();
    ReadBudget budget = new ReadBudget(replica.node);
    for (int left = BATCH_SIZE - loading; left > 0 && due.isDue(now) && !budget.isSpent(); left--) {
      DueQueue.Due next = due.removeFirst();
      Id id = Id.ofKey(next.key());
      loading++;
      leader.inOrder(
          id,
          0,
          RecordRows.reads(replica.node.codec, id, next.key()),
          () -> loaded(next.key(), leader.leadership.mayPropose()),
          refusal -> loaded(next.key(), false));
    }
    due.schedule(loading < BATCH_SIZE ? 0 : LOADING_MILLIS);
  }

  private void loaded(String key, boolean mayPropose) {
    loading--;
    if (mayPropose) {
      expire(leader, key);
    } else if (leader.overlay.covers(Id.ofKey(key))) {
      due.put(new DueQueue.Due(replica.clock.now() + RETRY_MILLIS, key, 0));
      due.schedule(0);
    }
  }

  /** Proposes to turn a record into a tombstone, unless a pending entry has changed its expiry. */
  static void expire(ArcLeader leader, String key) {
    Id id = Id.ofKey(key);
    if (leader.overlay.covers(id)) {
      ProposedRecord.read(leader, id, key)
          .ifPresent(record -> record.expire(leader.replica.clock.now()));
    }
  }

  void end() {
    due.end();
  }
}
