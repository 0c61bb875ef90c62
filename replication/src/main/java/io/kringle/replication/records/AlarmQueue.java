package io.kringle.replication.records;

import io.kringle.common.Timer;
import io.kringle.replication.Records;
import io.kringle.replication.arcs.leader.Sweeper;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Reports the due alarms of attachments at the leader, and repeats each with back-off until its
 * record changes. It holds the nearest alarms; the {@link Sweeper} finds later ones again.
 *
 * <p>Invariant: {@code order} has the values of {@code byKey}, and {@code bytes} is their size.
 */
public final class AlarmQueue {
  private static final long MAX_BYTES = 8 << 20;
  private static final int ENTRY_BYTES = 160;
  private static final int MAX_OPEN = 256;
  private static final long MIN_RETRY_MILLIS = 1_000;
  private static final long MAX_RETRY_MILLIS = 32_000;

  /** A sweep starts this long before the first dropped alarm is due. */
  private static final long SWEEP_LEAD_MILLIS = 60_000;

  private final Replica replica;
  private final Leadership leadership;
  private final Records.AlarmListener listener;
  private final TreeSet<Due> order =
      new TreeSet<>(Comparator.comparingLong(Due::at).thenComparing(Due::key));
  private final Map<String, Due> byKey = new HashMap<>();
  private long bytes;

  /** The time of the first alarm that was dropped since the latest sweep began. */
  private long firstDropped = Long.MAX_VALUE;

  private int open;
  private Timer timer = Timer.NONE;
  private long timerAt = Long.MAX_VALUE;
  private boolean hasEnded;

  private record Due(long at, String key, long retryMillis) {
    long bytes() {
      return ENTRY_BYTES + 2L * key.length();
    }
  }

  AlarmQueue(Replica replica, Leadership leadership, Records.AlarmListener listener) {
    this.listener = listener;
    this.replica = replica;
    this.leadership = leadership;
  }

  void update(String key, StoredState state) {
    if (!byKey.isEmpty()) {
      remove(key);
    }
    if (state.attachment().isPresent()) {
      state
          .attachment()
          .get()
          .alarmTime(replica.clock.now())
          .ifPresent(at -> add(new Due(at, key, MIN_RETRY_MILLIS)));
      schedule(0);
    }
  }

  boolean hasDeadline() {
    return !order.isEmpty() || firstDropped != Long.MAX_VALUE;
  }

  /** Whether dropped alarms are nearly due, and there is room for them. */
  boolean needsSweep() {
    return bytes < MAX_BYTES / 2 && firstDropped - SWEEP_LEAD_MILLIS < replica.clock.now();
  }

  void sweepBegins() {
    firstDropped = Long.MAX_VALUE;
  }

  private void add(Due due) {
    byKey.put(due.key(), due);
    order.add(due);
    bytes += due.bytes();
    while (bytes > MAX_BYTES) {
      firstDropped = Math.min(firstDropped, order.last().at());
      remove(order.last().key());
    }
  }

  private void remove(String key) {
    Due due = byKey.remove(key);
    if (due != null) {
      order.remove(due);
      bytes -= due.bytes();
    }
  }

  private void schedule(long minDelayMillis) {
    if (hasEnded || open >= MAX_OPEN || order.isEmpty() || order.first().at() >= timerAt) {
      return;
    }
    timer.cancel();
    timerAt = order.first().at();
    long delay = Math.max(minDelayMillis, timerAt - replica.clock.now());
    timer = replica.node.world.after(Duration.ofMillis(Math.max(1, delay)), this::run);
  }

  private void run() {
    timerAt = Long.MAX_VALUE;
    if (!leadership.mayPropose() || replica.watermark().isRestoring()) {
      schedule(MIN_RETRY_MILLIS);
      return;
    }
    long now = replica.clock.now();
    for (int left = MAX_OPEN - open; left > 0 && isDue(now); left--) {
      Due due = order.first();
      remove(due.key());
      // After a split, the leader of the other half reports it.
      if (replica.range().contains(Id.ofKey(due.key()))) {
        long next = Math.min(2 * due.retryMillis(), MAX_RETRY_MILLIS);
        add(new Due(now + due.retryMillis(), due.key(), next));
        open++;
        listener.onAlarm(due.key(), this::handled);
      }
    }
    schedule(0);
  }

  private boolean isDue(long now) {
    return !order.isEmpty() && order.first().at() <= now;
  }

  private void handled() {
    open--;
    schedule(0);
  }

  void end() {
    hasEnded = true;
    timer.cancel();
  }
}
