package io.kringle.replication.watches;

import io.kringle.common.Alarm;
import io.kringle.common.RateLimiter;
import io.kringle.common.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Sends notices of changed keys to one other node: at once while they are rare, and otherwise in
 * four batches a second. A push is an optimization, since the next report repeats every hint. So a
 * failed push is not retried, and the hints beyond one batch are dropped.
 */
public final class HintQueue {
  private static final double BATCHES_PER_SECOND = 4;
  private static final int BURST = 16;

  private final Scheduler scheduler;
  private final UnaryOperator<List<Hint>> merge;
  private final Consumer<List<Hint>> send;
  private final RateLimiter limiter = new RateLimiter(BATCHES_PER_SECOND, BURST);
  private final Alarm alarm;
  private List<Hint> waiting = new ArrayList<>();

  /** Creates a queue that applies {@code merge} to each batch, and whenever it is full. */
  public HintQueue(
      Scheduler scheduler, UnaryOperator<List<Hint>> merge, Consumer<List<Hint>> send) {
    this.scheduler = scheduler;
    this.merge = merge;
    this.send = send;
    this.alarm = new Alarm(scheduler, this::flush);
  }

  public void add(Hint hint) {
    if (waiting.size() == HintMessage.MAX_PUSHED) {
      return;
    }
    waiting.add(hint);
    if (waiting.size() == HintMessage.MAX_PUSHED) {
      waiting = new ArrayList<>(merge.apply(waiting));
    }
    if (!alarm.isSet()) {
      alarm.within(Duration.ofNanos(limiter.take(1, scheduler.now())));
    }
  }

  private void flush() {
    List<Hint> batch = merge.apply(waiting);
    waiting = new ArrayList<>();
    send.accept(batch);
  }
}
