package io.kringle.replication.records;

import io.kringle.common.Timer;
import io.kringle.replication.arcs.leader.Sweeper;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Expires records at the leader when their time to live ends. It holds the nearest {@value
 * #CAPACITY} deadlines; the {@link Sweeper} finds later ones again.
 *
 * <p>Invariant: {@code order} has one element for each entry of {@code dueAt}.
 */
public final class ExpiryQueue {
  private static final int CAPACITY = 65_536;
  private static final int BATCH_SIZE = 256;
  private static final Duration MAX_WAIT = Duration.ofDays(1);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Replica replica;
  private final Leadership leadership;
  private final TreeSet<Due> order =
      new TreeSet<>(Comparator.comparingLong(Due::at).thenComparing(Due::key));
  private final Map<String, Long> dueAt = new HashMap<>();
  private Timer timer = Timer.NONE;
  private long timerAt = Long.MAX_VALUE;

  private record Due(long at, String key) {}

  ExpiryQueue(Replica replica, Leadership leadership) {
    this.replica = replica;
    this.leadership = leadership;
  }

  void update(String key, StoredState state) {
    forget(key);
    if (state.expires() != 0 && state.value().isPresent() && state.intent().isEmpty()) {
      dueAt.put(key, state.expires());
      order.add(new Due(state.expires(), key));
      if (order.size() > CAPACITY) {
        forget(order.last().key());
      }
      schedule(Duration.ZERO);
    }
  }

  /** Whether a record is waiting to expire. */
  boolean hasDeadline() {
    return !order.isEmpty();
  }

  private void forget(String key) {
    Long at = dueAt.remove(key);
    if (at != null) {
      order.remove(new Due(at, key));
    }
  }

  /** Schedules the earliest deadline, but waits at least {@code rest}. */
  private void schedule(Duration rest) {
    if (order.isEmpty() || (order.first().at() >= timerAt && timer != Timer.NONE)) {
      return;
    }
    timer.cancel();
    timerAt = order.first().at();
    long wait = Math.max(rest.toMillis(), untilDue(timerAt));
    timer = replica.node.world.after(Duration.ofMillis(wait), this::run);
  }

  /** Returns the delay in milliseconds, capped at the range of a timer. */
  private long untilDue(long at) {
    long now = replica.clock.now();
    return at <= now ? 1 : Math.min(MAX_WAIT.toMillis(), Math.max(1, at - now));
  }

  private void run() {
    timer = Timer.NONE;
    timerAt = Long.MAX_VALUE;
    boolean mayPropose = leadership.mayPropose();
    long now = replica.clock.now();
    for (int i = 0; mayPropose && i < BATCH_SIZE && isDue(now); i++) {
      String key = order.first().key();
      forget(key);
      replica.append(new Entry.Expire(replica.term(), key, now));
    }
    schedule(mayPropose ? Duration.ZERO : RETRY);
  }

  private boolean isDue(long now) {
    return !order.isEmpty() && order.first().at() <= now;
  }

  void end() {
    timer.cancel();
  }
}
