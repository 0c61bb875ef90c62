package io.kringle.replication.context;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The world of a single node: a test lets time pass, and looks at what was sent. */
public final class ManualWorld implements World {
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::number));
  private final List<Sent> sent = new ArrayList<>();
  private final RandomGenerator random = new SplittableRandom(1);
  private long now;
  private long numbers;
  private long stalled;

  private record Task(long at, long number, Runnable action) {}

  private record Sent(Peer to, Message message) {}

  /** Runs all timers that are due within this time. */
  public void run(Duration time) {
    long end = now + time.toNanos();
    while (!tasks.isEmpty() && tasks.peek().at() <= end) {
      Task next = tasks.remove();
      now = next.at();
      next.action().run();
    }
    now = end;
  }

  /** From now on each step is held up for that long before it looks at the clock. */
  public void stall(Duration time) {
    stalled = time.toNanos();
  }

  /** What was sent to a peer of one kind of message since this was last asked. */
  public <M extends Message> List<M> take(Class<M> kind, Peer to) {
    List<M> taken = new ArrayList<>();
    for (Sent each : List.copyOf(sent)) {
      if (kind.isInstance(each.message()) && each.to().equals(to)) {
        taken.add(kind.cast(each.message()));
        sent.remove(each);
      }
    }
    return taken;
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long clock() {
    return now + stalled;
  }

  @Override
  public long wallClock() {
    return now / 1_000_000;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Timer after(Duration delay, Runnable action) {
    Task task = new Task(now + delay.toNanos(), numbers++, action);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  @Override
  public boolean send(Peer to, Message message) {
    return sent.add(new Sent(to, message));
  }

  @Override
  public void contact(Endpoint to, Message message) {
    throw new UnsupportedOperationException();
  }
}
