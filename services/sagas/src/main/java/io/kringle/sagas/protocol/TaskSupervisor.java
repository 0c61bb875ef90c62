package io.kringle.sagas.protocol;

import io.kringle.EnqueuedTask;
import io.kringle.TaskState;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.replication.service.ServiceContext;
import io.kringle.ring.Id;
import io.kringle.sagas.messages.SagaMessage;
import io.kringle.sagas.messages.SagaRecord;
import io.kringle.tasks.protocol.Tasks;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Enqueues the task that runs a saga's current step or compensation, and detects if it ends without
 * reporting a result. That happens if its last attempt timed out, its workers crashed, or it was
 * lost.
 *
 * <p>A supervisor has no durable state. Every new leader creates one from the saga's record, and
 * enqueues the task again unless the record names it.
 */
final class TaskSupervisor {
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

  /** The interval is this fraction of the time waited, so that slow steps cost few requests. */
  private static final int INTERVALS_PER_WAIT = 4;

  /** The assumed heap of a supervisor with its timer and its request. */
  private static final int OWN_BYTES = 512;

  /** The estimated heap, including the saga's record. */
  final long heapBytes;

  private final ServiceContext context;
  private final Tasks tasks;
  private final SagaRecord saga;
  private final Consumer<String> failed;
  private final long since;
  private String task;
  private Timer timer = Timer.NONE;
  private boolean isStopped;

  /** Creates a supervisor; {@code failed} receives the reason, repeatedly until {@link #stop}. */
  TaskSupervisor(ServiceContext context, Tasks tasks, SagaRecord saga, Consumer<String> failed) {
    this.heapBytes = OWN_BYTES + context.items().bytesOf(saga);
    this.context = context;
    this.tasks = tasks;
    this.saga = saga;
    this.failed = failed;
    this.since = context.now();
    this.task = saga.task();
  }

  /** Returns the id of the task; empty until it is enqueued. */
  String task() {
    return task;
  }

  boolean supervises(SagaRecord other) {
    return saga.equals(other);
  }

  /** Starts after a delay. The saga's record must be committed. */
  void start(Duration delay) {
    checkAfter(task.isEmpty() ? delay : delay.plus(MIN_INTERVAL));
  }

  void stop() {
    isStopped = true;
    timer.cancel();
  }

  private void checkAfter(Duration delay) {
    if (!isStopped) {
      timer = context.after(delay, this::check);
    }
  }

  private void checkLater() {
    long interval = (context.now() - since) / INTERVALS_PER_WAIT;
    checkAfter(
        Duration.ofNanos(
            Math.max(MIN_INTERVAL.toNanos(), Math.min(MAX_INTERVAL.toNanos(), interval))));
  }

  private void check() {
    if (task.isEmpty()) {
      enqueue();
      return;
    }
    tasks.find(
        saga.queue(),
        task,
        guarded(result -> {
          if (!isStopped && result instanceof Result.Ok<Optional<TaskStatus>> found) {
            inspect(found.value());
          }
          checkLater();
        }));
  }

  private void enqueue() {
    SagaMessage.Ticket ticket = saga.ticket();
    String key = Id.ofKey(ticket.id()) + "/" + ticket.token() + "/" + ticket.sequence();
    tasks.enqueue(
        saga.queue(),
        Bytes.of(context.host().codec().encode(ticket)),
        saga.options().unique(key),
        guarded(result -> {
          if (result instanceof Result.Ok<EnqueuedTask> enqueued) {
            task = enqueued.value().id();
            checkLater();
          } else {
            checkAfter(MIN_INTERVAL);
          }
        }));
  }

  private <T> Consumer<T> guarded(Consumer<T> callback) {
    return value -> context.guard(() -> callback.accept(value));
  }

  private void inspect(Optional<TaskStatus> status) {
    if (status.isEmpty() && saga.task().isEmpty()) {
      // No attempt has run, so a new task cannot exceed the maximum.
      task = "";
    } else if (status.filter(found -> found.state() == TaskState.DEAD).isPresent()) {
      failed.accept(status.get().reason());
    } else if (status
        .filter(found -> found.state() == TaskState.WAITING || found.state() == TaskState.RUNNING)
        .isEmpty()) {
      failed.accept("the step's task was lost, so its outcome is unknown");
    }
  }
}
