package io.kringle.replication.context;

import io.kringle.common.Alarm;
import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.ring.Codec;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the long reads of a node off its event loop, under one budget: snapshots, audits, sweeps,
 * backups and large counts. They take turns, one chunk at a time, and each chunk is followed by a
 * pause as long as it took. So together they use at most half of one thread. That time includes
 * waiting for the disk, a processor and the event loop, so they slow down as requests need those.
 *
 * <p>Each activity has at most one chunk waiting, which bounds the queue. Invariant: at most one
 * job runs, so all can share a codec.
 */
public final class BackgroundReads {

  /** The size of the rows that a job should read. It takes a few milliseconds. */
  public static final int CHUNK_BYTES = 512 * 1024;

  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

  /** A longer chunk has met a pause of the process, which says nothing about its cost. */
  private static final long MAX_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  private final World world;
  private final ArcStorage storage;
  private final Codec original;
  private final Deque<Job<?>> waiting = new ArrayDeque<>();
  private final Alarm nextTurn;
  private @Nullable Codec copy;
  private boolean isRunning;
  private long freeAt;

  BackgroundReads(World world, ArcStorage storage, Codec codec) {
    this.world = world;
    this.storage = storage;
    this.original = codec;
    this.nextTurn = new Alarm(world, this::turn);
    this.freeAt = world.now();
  }

  /**
   * Reads the storage as of some moment between this call and {@code done}, which runs in a later
   * step unless the returned timer is cancelled.
   *
   * @param job runs on another thread, so it must not touch the node's state
   */
  public <T> Timer submit(BiFunction<StorageReader, Codec, T> job, Consumer<T> done) {
    Codec codec = codec();
    return enqueue(read -> storage.read(reader -> job.apply(reader, codec), read), done);
  }

  /** Does the same for a job that scans a view. Cancel it before closing the view. */
  public <T> Timer submit(ArcStorage.View view, Function<Codec, T> job, Consumer<T> done) {
    Codec codec = codec();
    return enqueue(read -> view.read(() -> job.apply(codec), read), done);
  }

  /** Returns the number of jobs that have not ended. */
  public int backlog() {
    return waiting.size() + (isRunning ? 1 : 0);
  }

  private Codec codec() {
    if (copy == null) {
      copy = original.copy();
    }
    return copy;
  }

  private <T> Timer enqueue(Consumer<Consumer<T>> read, Consumer<T> done) {
    Job<T> job = new Job<>(read, done);
    waiting.add(job);
    schedule();
    return job;
  }

  private void schedule() {
    if (!isRunning && !waiting.isEmpty()) {
      nextTurn.within(Duration.ofNanos(Math.max(0, freeAt - world.now())));
    }
  }

  private void turn() {
    if (!waiting.isEmpty()) {
      isRunning = true;
      waiting.remove().start();
    }
  }

  private final class Job<T> implements Timer {
    private final Consumer<Consumer<T>> read;
    private final Consumer<T> done;
    private boolean isCancelled;

    Job(Consumer<Consumer<T>> read, Consumer<T> done) {
      this.read = read;
      this.done = done;
    }

    void start() {
      long begunAt = world.now();
      read.accept(result -> end(result, world.now() - begunAt));
    }

    private void end(T result, long tookNanos) {
      isRunning = false;
      freeAt = world.now() + Math.max(MIN_PAUSE_NANOS, Math.min(MAX_PAUSE_NANOS, tookNanos));
      schedule();
      if (!isCancelled) {
        done.accept(result);
      }
    }

    @Override
    public void cancel() {
      isCancelled = true;
      waiting.remove(this);
    }
  }
}
