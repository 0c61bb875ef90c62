package io.kringle.tasks.protocol.partition;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.OpenRequest;
import io.kringle.ring.Message;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs a queue partition's bulk jobs, such as purges, one at a time. A job is a sequence of bounded
 * changes, each of which also records its progress, so the next leader completes it with an exact
 * count. One change is in flight at a time, and other requests are served in between.
 */
final class BulkJobs {
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** A job without progress for this long is reported as stalled, and another may replace it. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

  private final PartitionState partition;
  private final TaskCompleter completer;
  private final Runnable progressed;
  private final ItemLoader loader;

  private Optional<Batches> batches = Optional.empty();
  private Optional<Failure> refusal = Optional.empty();
  private long progressedAt;
  private boolean isScheduled;

  /** The work of one job in one term. */
  interface Batches {
    /**
     * Proposes the next change with the job's progress, or reads on. After a failure, the call is
     * retried.
     */
    Optional<Failure> next(QueueItem.Job job);

    /** Makes the dry run of {@link #next}. */
    void prefetch();

    default long heapBytes() {
      return 0;
    }

    /** Returns whether work that this job waits for has responded since the last call. */
    default boolean isProgressingElsewhere() {
      return false;
    }
  }

  /**
   * Resumes the job of the previous leader, if there is one.
   *
   * @param progressed runs after each change
   */
  BulkJobs(PartitionState partition, TaskCompleter completer, Runnable progressed) {
    this.partition = partition;
    this.completer = completer;
    this.progressed = progressed;
    this.loader = partition.context.newLoader();

    resume();
  }

  Result<QueueMessage.JobStatus> start(QueueMessage.StartJob request) {
    QueueItem.Job last = partition.job();
    boolean isNext = request.after() == last.number() && exists();
    Optional<Failure> refused = Optional.empty();
    if (isNext && partition.isDeleting()) {
      return Result.failed(partition.busy());
    } else if (isNext && (last.isDone() || stalled().isPresent())) {
      QueueItem.Metadata metadata = partition.metadata();
      refused =
          begin(
              request.id(),
              request.action(),
              request.action() == BulkAction.DELETE
                  ? metadata.plusOpen(-metadata.open())
                  : metadata);
    }
    return PartitionState.unless(refused, status());
  }

  /** Deletes a partition other than the first. The generation makes the request idempotent. */
  void deletePartition(QueueMessage.DeletePartition request, OpenRequest<TaskMessage.Ack> open) {
    QueueItem.Metadata metadata = partition.metadata();
    Optional<String> problem = stalled();
    if (metadata.layout().generation() < request.generation() && !partition.isDeleting()) {
      QueueItem.Layout fence = new QueueItem.Layout(request.generation(), 1);
      problem =
          begin(
                  0,
                  BulkAction.DELETE,
                  metadata.plusOpen(-metadata.open()).named(request.queue()).withLayout(fence))
              .map(Failure::message);
    }
    if (problem.isPresent()) {
      open.complete(Result.failed(Failure.Kind.UNAVAILABLE, problem.get()));
    } else {
      respond(
          open,
          partition.isRunning(BulkAction.DELETE),
          () -> new TaskMessage.Ack(!partition.isDeleting()));
    }
  }

  void awaitEnd(OpenRequest<QueueMessage.JobStatus> open) {
    respond(open, !partition.job().isDone() && stalled().isEmpty(), this::status);
  }

  /** Responds now, or else at the end of the job. A long job also responds in between. */
  private <R extends Message> void respond(
      OpenRequest<R> open, boolean waits, Supplier<R> response) {
    Runnable respond = () -> open.respond(response.get());
    if (waits) {
      open.hold(this, respond);
      open.expireAfter(OpenRequest.MAX_WAIT, respond);
    } else {
      respond.run();
    }
  }

  /** Removes the tasks that died up to a time, unless another job is running. */
  void removeDeadUntil(long time) {
    if (time >= 0 && !partition.dead.isEmpty() && partition.job().isDone()) {
      // If the change is rejected, the next sweep repeats it.
      begin(0, BulkAction.REMOVE_DEAD, time, partition.metadata());
    }
  }

  long heapBytes() {
    return batches.map(Batches::heapBytes).orElse(0L);
  }

  private Optional<Failure> begin(long id, BulkAction action, QueueItem.Metadata metadata) {
    long cutoff = action == BulkAction.PURGE ? partition.sequence() : partition.now();
    return begin(id, action, cutoff, metadata);
  }

  private Optional<Failure> begin(
      long id, BulkAction action, long cutoff, QueueItem.Metadata metadata) {
    CollectionView.WriteBatch draft = partition.items.batch();
    draft.put(PartitionKeys.JOB, partition.job().next(id, action, cutoff));
    Optional<Failure> refused = partition.change(draft, metadata);
    if (refused.isEmpty()) {
      resume();
    }
    return refused;
  }

  private void resume() {
    partition.reloadJob();
    QueueItem.Job job = partition.job();
    if (job.isDone()) {
      return;
    }
    batches =
        Optional.of(
            switch (job.action()) {
              case RETRY_DEAD, REMOVE_DEAD -> new DeadTaskJob(partition, completer);
              case PURGE -> new PurgeJob(partition, job);
              case DELETE -> new DeletionJob(partition);
            });
    refusal = Optional.empty();
    progressedAt = partition.context.now();
    schedule(Duration.ZERO);
  }

  private void schedule(Duration delay) {
    if (!isScheduled) {
      isScheduled = true;
      partition.items.whenCommitted(() -> partition.context.after(delay, this::step));
    }
  }

  private void step() {
    if (!loader.isLoaded(this::prefetch, this::step)) {
      return;
    }
    isScheduled = false;

    refusal = batches.orElseThrow().next(partition.job());
    partition.reloadJob();
    if (refusal.isEmpty() || batches.orElseThrow().isProgressingElsewhere()) {
      progressedAt = partition.context.now();
    }
    if (partition.job().isDone()) {
      partition.context.wake(this);
    }
    if (!partition.job().isDone()) {
      schedule(refusal.isEmpty() ? Duration.ZERO : RETRY_DELAY);
    } else if (partition.isDeleting()) {
      // This state is obsolete once the deletion is committed.
      partition.items.whenCommitted(partition.context::evict);
    } else {
      batches = Optional.empty();
    }
    progressed.run();
  }

  private void prefetch() {
    partition.context.stored().get(PartitionKeys.JOB);
    batches.ifPresent(Batches::prefetch);
  }

  private QueueMessage.JobStatus status() {
    return new QueueMessage.JobStatus(partition.job(), exists(), stalled());
  }

  private boolean exists() {
    return !partition.metadata().queue().isEmpty();
  }

  private Optional<String> stalled() {
    boolean isLate = partition.context.now() - progressedAt > STALL_TIMEOUT.toNanos();
    return refusal.filter(any -> isLate).map(Failure::message);
  }
}
