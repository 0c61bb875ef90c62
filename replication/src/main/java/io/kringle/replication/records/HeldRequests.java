package io.kringle.replication.records;

import io.kringle.common.Deadline;
import io.kringle.common.Deadlines;
import io.kringle.replication.context.Callers;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Holds the requests for keys that a transaction or an update has reserved, until the key is
 * released. A request that is still held at its deadline is answered with {@link
 * ClientMessage.Locked}, and its sender retries.
 *
 * <p>Invariants: no queue is empty; the requests count for at most {@value #MAX_BYTES} bytes, and
 * further ones are answered at once.
 */
public final class HeldRequests {
  /** Shorter than the time after which a sender would take a request for lost. */
  public static final long MAX_HOLD_NANOS = Duration.ofMillis(400).toNanos();

  private static final long MAX_BYTES = 8 << 20;
  private static final int OVERHEAD_BYTES = 512;

  private final World world;
  private final Callers callers;
  private final Deadlines deadlines;
  private final Map<String, Set<Held>> queues = new LinkedHashMap<>();
  private long totalBytes;

  private final class Held extends Deadline {
    final String key;
    final int bytes;
    final Runnable retry;
    final Consumer<ClientMessage.Reply> done;

    Held(String key, int bytes, Runnable retry, Consumer<ClientMessage.Reply> done) {
      this.key = key;
      this.bytes = bytes;
      this.retry = retry;
      this.done = done;
    }

    @Override
    protected void expire() {
      totalBytes -= bytes;
      queues.computeIfPresent(
          key, (same, queue) -> queue.remove(this) && queue.isEmpty() ? null : queue);
      done.accept(new ClientMessage.Locked());
    }
  }

  public HeldRequests(World world, Callers callers) {
    this.world = world;
    this.callers = callers;
    this.deadlines = new Deadlines(world);
  }

  /** Runs {@code retry} when the key is released, or else replies by the time {@code until}. */
  public void hold(
      String key, int bytes, long until, Runnable retry, Consumer<ClientMessage.Reply> done) {
    Held held = new Held(key, bytes + OVERHEAD_BYTES, callers.bind(retry), done);
    if (totalBytes + held.bytes > MAX_BYTES || until - world.now() <= 0) {
      done.accept(new ClientMessage.Locked());
      return;
    }
    totalBytes += held.bytes;
    queues.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(held);
    deadlines.set(held, until - world.now());
  }

  /** Returns the number of requests that wait for a key. */
  public int size(String key) {
    return queues.getOrDefault(key, Collections.emptySet()).size();
  }

  boolean isEmpty() {
    return queues.isEmpty();
  }

  /** Retries the requests for a key, in the order of their arrival. */
  public void release(String key) {
    take(key).forEach(held -> held.retry.run());
  }

  /** Redirects all requests after a step-down. */
  public void end() {
    for (String key : List.copyOf(queues.keySet())) {
      take(key).forEach(held -> held.done.accept(ClientMessage.NotLeader.UNKNOWN));
    }
  }

  private List<Held> take(String key) {
    Set<Held> queue = queues.remove(key);
    List<Held> taken = queue == null ? List.of() : List.copyOf(queue);
    for (Held held : taken) {
      deadlines.cancel(held);
      totalBytes -= held.bytes;
    }
    return taken;
  }
}
