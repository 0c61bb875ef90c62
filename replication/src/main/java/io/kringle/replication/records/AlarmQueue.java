package io.kringle.replication.records;

import io.kringle.replication.Records;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;

/**
 * Tells a listener at the leader when the wake-up time that is stored with a record has come, for
 * example the timer of an entity. It repeats this with back-off until the record changes.
 */
final class AlarmQueue {
  private static final long MAX_BYTES = 8 << 20;
  private static final int ENTRY_BYTES = 160;
  private static final int MAX_OPEN = 256;
  private static final long MIN_RETRY_MILLIS = 1_000;
  private static final int MAX_DOUBLINGS = 5;

  /** A sweep starts this long before the first dropped alarm is due. */
  private static final long SWEEP_LEAD_MILLIS = 60_000;

  private final Replica replica;
  private final Leadership leadership;
  private final Records.AlarmListener listener;
  private final DueQueue due;
  private int open;

  AlarmQueue(Replica replica, Leadership leadership, Records.AlarmListener listener) {
    this.replica = replica;
    this.leadership = leadership;
    this.listener = listener;
    this.due =
        new DueQueue(
            replica.node.world,
            replica.clock::now,
            MAX_BYTES,
            key -> ENTRY_BYTES + 2L * key.length(),
            this::run);
  }

  void update(String key, StoredState state) {
    due.remove(key);
    if (state.attachment().isPresent()) {
      state.attachment().get().alarmTime(replica.clock.now()).ifPresent(at -> set(key, at));
    }
  }

  /** Sets the arc's time at which the listener hears of a key next. */
  void set(String key, long at) {
    due.put(new DueQueue.Due(at, key, 0));
    schedule(0);
  }

  void remove(String key) {
    due.remove(key);
  }

  boolean hasDeadline() {
    return !due.isEmpty() || due.firstDropped() != Long.MAX_VALUE;
  }

  /** Whether dropped alarms are nearly due, and there is room for them. */
  boolean needsSweep() {
    return !due.isHalfFull() && due.firstDropped() - SWEEP_LEAD_MILLIS < replica.clock.now();
  }

  void sweepBegins() {
    due.forgetDropped();
  }

  private void schedule(long minDelayMillis) {
    if (open < MAX_OPEN) {
      due.schedule(minDelayMillis);
    }
  }

  private void run() {
    if (!leadership.mayPropose() || replica.marks().isClosed()) {
      schedule(MIN_RETRY_MILLIS);
      return;
    }
    long now = replica.clock.now();
    for (int left = MAX_OPEN - open; left > 0 && due.isDue(now); left--) {
      DueQueue.Due next = due.removeFirst();
      // After a split, the leader of the other half reports it.
      if (replica.range().contains(Id.ofKey(next.key()))) {
        int repeats = Math.min(next.repeats() + 1, MAX_DOUBLINGS);
        due.put(new DueQueue.Due(now + (MIN_RETRY_MILLIS << next.repeats()), next.key(), repeats));
        open++;
        listener.onAlarm(next.key(), this::handled);
      }
    }
    schedule(0);
  }

  private void handled() {
    open--;
    schedule(0);
  }

  void end() {
    due.end();
  }
}
