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
 * <p>Audits and repeated sweeps are {@linkplain Priority#ROUTINE routine}, and yield to the others.
 *
 * <p>Each activity has at most one chunk waiting, which bounds the queue. Invariant: at most one
 * job runs, so all can share a codec.
 */
public final class BackgroundReads {

  /** The size of the rows that a job should read. It takes a few milliseconds. */
  public static final int CHUNK_BYTES = 512 * 1024;

  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

  /** A longer chunk has met a pause of the process, which says nothing about its cost. */
  private static final long MAX_COST_NANOS = Duration.ofMillis(250).toNanos();

  /** While other jobs run, each routine activity reads one chunk in this time. */
  private static final Duration ROUTINE_DELAY = Duration.ofSeconds(1);

  /** Says whether somebody is waiting for an activity. */
  public enum Priority {
    NORMAL,

    /** A periodic check. It must not slow the copy of a replica, or a backup. */
    ROUTINE
  }

  /** A submitted job, which can be cancelled. */
  public interface Chunk extends Timer {
    /** Returns how long the job ran, without its wait for a turn; zero until it has ended. */
    Duration cost();
  }

  private final World world;
  private final ArcStorage storage;
  private final Codec original;
  private final Deque<Job<?>> waiting = new ArrayDeque<>();
  private final Alarm nextTurn;
  private @Nullable Codec copy;
  private boolean isRunning;
  private long freeAt;
  private long routineYieldsUntil;

  BackgroundReads(World world, ArcStorage storage, Codec codec) {
    this.world = world;
    this.storage = storage;
    this.original = codec;
    this.nextTurn = new Alarm(world, this::turn);
    this.freeAt = world.now();
    this.routineYieldsUntil = world.now();
  }

  /**
   * Reads the storage as of some moment between this call and {@code done}, which runs in a later
   * step unless the returned timer is cancelled.
   *
   * @param job runs on another thread, so it must not touch the node's state
   */
  public <T> Timer submit(
      Priority priority, BiFunction<StorageReader, Codec, T> job, Consumer<T> done) {
    Codec codec = codec();
    return enqueue(priority, read -> storage.read(reader -> job.apply(reader, codec), read), done);
  }

  /** Does the same for a job that scans a view. Cancel it before closing the view. */
  public <T> Chunk submit(
      Priority priority, ArcStorage.View view, Function<Codec, T> job, Consumer<T> done) {
    Codec codec = codec();
    return enqueue(priority, read -> view.read(() -> job.apply(codec), read), done);
  }

  /** Returns the number of jobs that are running or waiting for their turn. */
  public int backlog() {
    return waiting.size() + (isRunning ? 1 : 0);
  }

  private Codec codec() {
    if (copy == null) {
      copy = original.copy();
    }
    return copy;
  }

  /** A backup asks for one page at a time, so routine jobs must not fill the gaps between them. */
  private <T> Chunk enqueue(Priority priority, Consumer<Consumer<T>> read, Consumer<T> done) {
    Job<T> job = new Job<>(read, done);
    if (priority == Priority.NORMAL) {
      routineYieldsUntil = world.now() + ROUTINE_DELAY.toNanos();
      add(job);
    } else if (world.now() - routineYieldsUntil < 0) {
      job.delay = world.after(ROUTINE_DELAY, () -> add(job));
    } else {
      add(job);
    }
    return job;
  }

  private void add(Job<?> job) {
    waiting.add(job);
    schedule();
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

  private final class Job<T> implements Chunk {
    private final Consumer<Consumer<T>> read;
    private final Consumer<T> done;
    private Timer delay = Timer.NONE;
    private boolean isCancelled;
    private long costNanos;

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
      costNanos = Math.min(MAX_COST_NANOS, tookNanos);
      freeAt = world.now() + Math.max(MIN_PAUSE_NANOS, costNanos);
      schedule();
      if (!isCancelled) {
        done.accept(result);
      }
    }

    @Override
    public Duration cost() {
      return Duration.ofNanos(costNanos);
    }

    @Override
    public void cancel() {
      isCancelled = true;
      delay.cancel();
      waiting.remove(this);
    }
  }
}
