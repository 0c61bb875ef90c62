package io.kringle.tasks.protocol.origin;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.messages.QueueItem;
import io.kringle.tasks.messages.QueueMessage;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a queue-wide job, such as a purge, in one partition after another, and waits for the end of
 * each. A deletion is sent to the first partition only, which passes it on.
 *
 * <p>A job starts only directly after the job whose number the request names. So a request that is
 * duplicated or delayed cannot remove tasks that were added after the call returned.
 */
public final class BulkCall {

  private final PartitionClient requests;
  private final String queue;
  private final BulkAction action;
  private final Consumer<Result<Long>> done;
  private final long id;
  private int partitions = 1;
  private int partition;

  private long total;

  /** The last known count of this call's job in the current partition; -1 before it has started. */
  private long count = -1;

  /** Whether a request that starts a job has been sent. */
  private boolean mayHaveEffect;

  public BulkCall(
      PartitionClient requests, String queue, BulkAction action, Consumer<Result<Long>> done) {
    this.requests = requests;
    this.queue = queue;
    this.action = action;
    this.done = done;
    this.id = requests.world().random().nextLong();
  }

  public void start() {
    requests.layout(queue).start(result -> result.proceed(done, this::start));
  }

  private void start(QueueItem.Layout layout) {
    partitions = action == BulkAction.DELETE ? 1 : layout.partitions();

    poll();
  }

  private void poll() {
    requests.request(queue, partition, new QueueMessage.GetJob(queue)).start(this::onResponse);
  }

  private void onResponse(Result<QueueMessage.JobStatus> result) {
    Optional<Failure> denial = result.denial();
    if (denial.isPresent()) {
      done.accept(Result.failed(denial.get()));
    } else {
      result.ifOkOrElse(this::proceed, failure -> fail(failure.message()));
    }
  }

  private void proceed(QueueMessage.JobStatus status) {
    QueueItem.Job job = status.job();
    boolean isOwn = job.number() > 0 && job.id() == id;
    if (isOwn) {
      count = job.count();
    }
    boolean isSuperseded = !isOwn && count >= 0;
    if (isOwn ? job.isDone() : isSuperseded || !status.exists()) {
      nextPartition();
    } else if (!job.isDone() && status.stalled().isEmpty()) {

      poll();
    } else if (isOwn) {
      fail(status.stalled().orElseThrow());
    } else {
      mayHaveEffect = true;
      QueueMessage.StartJob start = new QueueMessage.StartJob(queue, job.number(), id, action);
      requests.request(queue, partition, start).start(this::onResponse);
    }
  }

  private void nextPartition() {
    total += Math.max(0, count);
    count = -1;

    if (++partition < partitions) {
      poll();
    } else {
      done.accept(Result.ok(total));
    }
  }

  private void fail(String reason) {
    done.accept(
        mayHaveEffect
            ? Result.failed(
                Failure.Kind.OUTCOME_UNKNOWN,
                "the operation on queue '"
                    + queue
                    + "' may be incomplete, and can be repeated: "
                    + reason)
            : Result.failed(Failure.Kind.UNAVAILABLE, reason));
  }
}
