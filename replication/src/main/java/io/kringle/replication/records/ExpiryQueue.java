package io.kringle.replication.records;

import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import java.util.Optional;

/** Expires records at the leader when their time to live ends. */
final class ExpiryQueue {
  private static final int CAPACITY = 65_536;
  private static final int BATCH_SIZE = 256;
  private static final long RETRY_MILLIS = 1_000;

  private final Replica replica;
  private final Leadership leadership;
  private final DueQueue due;

  ExpiryQueue(Replica replica, Leadership leadership) {
    this.replica = replica;
    this.leadership = leadership;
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
    return !due.isEmpty();
  }

  private void run() {
    if (!leadership.mayPropose()) {
      due.schedule(RETRY_MILLIS);
      return;
    }
    long now = replica.clock.now();
    for (int i = 0; i < BATCH_SIZE; i++) {
      Optional<DueQueue.Due> next = due.poll(now);
      if (next.isEmpty()) {
        break;
      }
      replica.append(new Entry.Expire(replica.term(), next.get().key(), now));
    }
    due.schedule(0);
  }

  void end() {
    due.end();
  }
}
