package io.kringle.tasks.internal.shard;

import io.kringle.replication.collection.CollectionView;
import io.kringle.ring.Failure;
import io.kringle.ring.Message;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.TaskItem;
import io.kringle.tasks.messages.TaskMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the bulk jobs of a partition, one at a time. A job is a sequence of bounded changes, each of
 * which also records its progress, so the next leader completes it with an exact count. One change
 * is in flight at a time, and other requests are served in between.
 */
final class Jobs {
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** A job without progress for this long is reported as stalled, and another may replace it. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

  private final Shard shard;
  private final TaskCompleter endings;
  private final Runnable progressed;
  private final Runnable deleted;
  private Optional<Batches> batches = Optional.empty();
  private Optional<Failure> refusal = Optional.empty();
  private long progressedAt;
  private boolean isScheduled;
  private boolean isOver;

  /** The work of one job in one term. */
  interface Batches {
    /**
     * Proposes the next change, which includes the progress of the job.
     *
     * @return why there is no progress now; the call is repeated later
     */
    Optional<Failure> next(TaskItem.Job job);

    /** Returns whether work that this job waits for has responded since the last call. */
    default boolean isProgressingElsewhere() {
      return false;
    }

    /** Stops any requests; the term is over. */
    default void cancel() {}
  }

  /**
   * Resumes the job of the previous leader, if there is one.
   *
   * @param progressed runs after each change
   * @param deleted runs when a deletion is committed; this term's state is obsolete then
   */
  Jobs(Shard shard, TaskCompleter endings, Runnable progressed, Runnable deleted) {
    this.shard = shard;
    this.endings = endings;
    this.progressed = progressed;
    this.deleted = deleted;
    resume();
  }

  void start(TaskMessage.StartJob request, Consumer<Message> answer) {
    TaskItem.Job last = shard.job();
    boolean isNext = request.after() == last.number() && exists();
    Optional<Failure> refused = Optional.empty();
    if (isNext && shard.isDeleting()) {
      answer.accept(shard.busy());
      return;
    } else if (isNext && (last.isDone() || stalled().isPresent())) {
      TaskItem.Tally tally = shard.tally();
      refused =
          begin(
              request.id(),
              request.action(),
              request.action() == BulkAction.DELETE ? tally.more(-tally.open()) : tally);
    }
    refused.ifPresentOrElse(
        reason -> answer.accept(new TaskMessage.NotNow(reason.kind(), reason.message())),
        () -> status(answer));
  }

  /** Deletes a partition other than the first. The generation makes the request idempotent. */
  void deletePartition(TaskMessage.DeletePartition request, Consumer<Message> answer) {
    TaskItem.Tally tally = shard.tally();
    Optional<String> problem = stalled();
    if (tally.layout().generation() < request.generation() && !shard.isDeleting()) {
      TaskItem.Layout fence = new TaskItem.Layout(request.generation(), 1);
      problem =
          begin(
                  0,
                  BulkAction.DELETE,
                  tally.more(-tally.open()).named(request.queue()).withLayout(fence))
              .map(Failure::message);
    }
    Message response =
        problem
            .<Message>map(reason -> new TaskMessage.NotNow(Failure.Kind.UNAVAILABLE, reason))
            .orElse(new TaskMessage.Managed(!shard.isDeleting()));
    shard.items.whenDecided(() -> answer.accept(response));
  }

  private Optional<Failure> begin(long id, BulkAction action, TaskItem.Tally tally) {
    long cutoff = action == BulkAction.PURGE ? shard.sequence() : shard.now();
    CollectionView.WriteBatch draft = shard.items.draft();
    record(draft, shard.job().next(id, action, cutoff));
    Optional<Failure> refused = shard.change(draft, tally);
    if (refused.isEmpty()) {
      resume();
    }
    return refused;
  }

  private void resume() {
    shard.reloadJob();
    TaskItem.Job job = shard.job();
    if (job.isDone()) {
      return;
    }
    batches =
        Optional.of(
            switch (job.action()) {
              case RETRY_DEAD, REMOVE_DEAD -> new DeadTasks(endings, job);
              case PURGE -> new Purge(shard, job);
              case DELETE -> new Deletion(shard);
            });
    refusal = Optional.empty();
    progressedAt = shard.node.world().now();
    schedule(Duration.ZERO);
  }

  private void schedule(Duration delay) {
    if (!isScheduled) {
      isScheduled = true;
      shard.items.whenDecided(() -> shard.node.world().after(delay, this::step));
    }
  }

  private void step() {
    isScheduled = false;
    if (isOver) {
      return;
    }
    refusal = batches.orElseThrow().next(shard.job());
    shard.reloadJob();
    if (refusal.isEmpty() || batches.orElseThrow().isProgressingElsewhere()) {
      progressedAt = shard.node.world().now();
    }
    if (!shard.job().isDone()) {
      schedule(refusal.isEmpty() ? Duration.ZERO : RETRY_DELAY);
    } else if (shard.isDeleting()) {
      shard.items.whenDecided(deleted);
    } else {
      batches = Optional.empty();
    }
    progressed.run();
  }

  void status(Consumer<Message> answer) {
    Message status = new TaskMessage.JobStatus(shard.job(), exists(), stalled());
    shard.items.whenDecided(() -> answer.accept(status));
  }

  private boolean exists() {
    return !shard.tally().queue().isEmpty();
  }

  private Optional<String> stalled() {
    boolean isLate = shard.node.world().now() - progressedAt > STALL_TIMEOUT.toNanos();
    return refusal.filter(any -> isLate).map(Failure::message);
  }

  void end() {
    isOver = true;
    batches.ifPresent(Batches::cancel);
  }

  /** Adds the state of a job to a change. */
  static void record(CollectionView.WriteBatch draft, TaskItem.Job job) {
    draft.put(ShardKeys.JOB, job);
  }
}
