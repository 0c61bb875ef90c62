package io.kringle.tasks.runtime;

import io.kringle.EnqueuedTask;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleSchedules;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.RetryPolicy;
import io.kringle.TaskContext;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskStatus;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.admission.ResourcePool;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.tasks.BulkAction;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Implements {@link KringleQueue}: serializes tasks, and passes each call to the tasks layer. */
record LiveQueue<T>(
    LiveTasks tasks,
    CallQueue calls,
    String name,
    PayloadType<T> types,
    List<ResourceRequest> resources)
    implements KringleQueue<T> {

  @Override
  public KringleQueue<T> needs(ResourceRequest... newNeeds) {
    return new LiveQueue<>(tasks, calls, name, types, ResourcePool.sums(List.of(newNeeds)));
  }

  @Override
  public KringleFuture<Void> create(int partitions) {
    return calls.validating(
        () -> {
          if (partitions < 1 || partitions > MAX_PARTITIONS) {
            throw new IllegalArgumentException(
                "partitions must be between 1 and " + MAX_PARTITIONS + ", was " + partitions);
          }
          return calls
              .<Boolean>ask((stack, done) -> TasksLayer.tasks(stack).create(name, partitions, done))
              .thenAccept(done -> {});
        });
  }

  @Override
  public KringleFuture<EnqueuedTask> enqueue(T task, TaskOptions options) {
    return calls.validating(
        () -> {
          Bytes body = Bytes.of(types.write(Objects.requireNonNull(task, "the task is null")));
          Objects.requireNonNull(options, "the options are null");
          return calls.ask(
              "enqueue",
              (stack, done) -> TasksLayer.tasks(stack).enqueue(name, body, options, done));
        });
  }

  @Override
  public List<KringleFuture<EnqueuedTask>> enqueueAll(List<TaskRequest<T>> requests) {
    KringleFuture<List<Result<EnqueuedTask>>> results =
        calls.validating(() -> enqueueBatch(requests));
    return IntStream.range(0, requests.size())
        .mapToObj(index -> results.thenApply(all -> valueOf(all.get(index))))
        .toList();
  }

  private KringleFuture<List<Result<EnqueuedTask>>> enqueueBatch(List<TaskRequest<T>> requests) {
    if (requests.size() > MAX_BATCH_SIZE) {
      throw new IllegalArgumentException(
          "a batch may have at most " + MAX_BATCH_SIZE + " tasks, was " + requests.size());
    }
    List<TaskRequest<Bytes>> encoded =
        requests.stream()
            .map(each -> new TaskRequest<>(Bytes.of(types.write(each.task())), each.options()))
            .toList();
    return calls.ask(
        "enqueue", (stack, done) -> TasksLayer.tasks(stack).enqueueAll(name, encoded, done));
  }

  private static EnqueuedTask valueOf(Result<EnqueuedTask> result) {
    return result.fold(
        task -> task,
        failure -> {
          throw ApiFailures.of(failure);
        });
  }

  @Override
  public Registration workWithResult(
      BiFunction<T, TaskContext, Optional<?>> handler, int concurrency) {
    Objects.requireNonNull(handler, "the handler is null");
    return workAsync(
        (task, run) -> CompletableFuture.completedFuture(handler.apply(task, run)), concurrency);
  }

  @Override
  public Registration workAsync(
      BiFunction<T, TaskContext, CompletionStage<Optional<?>>> handler, int concurrency) {
    Objects.requireNonNull(handler, "the handler is null");
    if (concurrency < 1) {
      throw new IllegalArgumentException("concurrency must be at least 1, was " + concurrency);
    }
    return tasks.begin(
        name, concurrency, resources, (body, context) -> handler.apply(types.read(body), context));
  }

  @Override
  public KringleFuture<Optional<TaskStatus>> find(String id) {
    Objects.requireNonNull(id, "the id is null");
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).find(name, id, done));
  }

  @Override
  public KringleFuture<List<TaskStatus>> list(TaskFilter kind, String after, int max) {
    return calls.validating(
        () -> {
          Objects.requireNonNull(kind, "the filter is null");
          Objects.requireNonNull(after, "the id is null");
          if (max < 1 || max > MAX_PAGE_SIZE) {
            throw new IllegalArgumentException(
                "the page size must be between 1 and " + MAX_PAGE_SIZE + ", was " + max);
          }
          return calls.ask(
              (stack, done) -> TasksLayer.tasks(stack).list(name, kind, after, max, done));
        });
  }

  @Override
  public KringleFuture<QueueStatus> status() {
    return tasks.status(name);
  }

  @Override
  public KringleFuture<Void> pause() {
    return pause(true);
  }

  @Override
  public KringleFuture<Void> resume() {
    return pause(false);
  }

  private KringleFuture<Void> pause(boolean pauses) {
    return calls
        .<Boolean>ask((stack, done) -> TasksLayer.tasks(stack).pause(name, pauses, done))
        .thenAccept(done -> {});
  }

  @Override
  public KringleFuture<Void> limit(QueueLimits limits) {
    Objects.requireNonNull(limits, "the limits are null");
    return calls
        .<Boolean>ask((stack, done) -> TasksLayer.tasks(stack).limit(name, limits, done))
        .thenAccept(done -> {});
  }

  @Override
  public KringleFuture<Void> retryPolicy(RetryPolicy policy) {
    return setRetryPolicy(Optional.of(Objects.requireNonNull(policy, "the policy is null")));
  }

  @Override
  public KringleFuture<Void> removeRetryPolicy() {
    return setRetryPolicy(Optional.empty());
  }

  private KringleFuture<Void> setRetryPolicy(Optional<RetryPolicy> policy) {
    return calls
        .<Boolean>ask((stack, done) -> TasksLayer.tasks(stack).retryPolicy(name, policy, done))
        .thenAccept(done -> {});
  }

  @Override
  public KringleSchedules<T> schedules() {
    return new LiveSchedules<>(calls, name, types);
  }

  @Override
  public KringleFuture<Boolean> cancel(String id) {
    Objects.requireNonNull(id, "the id is null");
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).cancel(name, id, done));
  }

  @Override
  public KringleFuture<Boolean> retry(String id) {
    Objects.requireNonNull(id, "the id is null");
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).retry(name, id, done));
  }

  @Override
  public KringleFuture<Boolean> removeDead(String id) {
    Objects.requireNonNull(id, "the id is null");
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).removeDead(name, id, done));
  }

  @Override
  public KringleFuture<Long> removeDead() {
    return bulk(BulkAction.REMOVE_DEAD);
  }

  @Override
  public KringleFuture<Long> retryDead() {
    return bulk(BulkAction.RETRY_DEAD);
  }

  @Override
  public KringleFuture<Long> purge() {
    return bulk(BulkAction.PURGE);
  }

  @Override
  public KringleFuture<Boolean> delete() {
    return bulk(BulkAction.DELETE).thenApply(queues -> queues > 0);
  }

  private KringleFuture<Long> bulk(BulkAction action) {
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).bulk(name, action, done));
  }
}
