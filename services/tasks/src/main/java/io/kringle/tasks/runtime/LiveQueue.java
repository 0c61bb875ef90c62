package io.kringle.tasks.runtime;

import io.kringle.EnqueuedTask;
import io.kringle.Headers;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleSchedules;
import io.kringle.Names;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.ResourceRequest;
import io.kringle.RetryPolicy;
import io.kringle.TaskContext;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskStatus;
import io.kringle.TaskWorker;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.admission.ResourcePool;
import io.kringle.node.spi.json.PayloadType;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.replication.Effect;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.TaskTerms;
import io.kringle.replication.service.ServiceClient;
import io.kringle.tasks.BulkAction;
import io.kringle.tasks.protocol.Tasks;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Implements {@link KringleQueue}: validates each call, serializes tasks, and passes the call to
 * the tasks layer.
 */
record LiveQueue<T>(
    WorkerRuntime workers,
    CallQueue calls,
    String name,
    PayloadType<T> types,
    List<ResourceRequest> resources)
    implements KringleQueue<T>, OutboxReceivers.Handle<T> {
  private static final Lane ENQUEUES = Lane.of("enqueue", ServiceClient.TIMEOUT);
  private static final Lane MANAGEMENT = Lane.of("queue_manage", ServiceClient.TIMEOUT);

  @Override
  public KringleQueue<T> needs(ResourceRequest... newNeeds) {
    return new LiveQueue<>(workers, calls, name, types, ResourcePool.sums(List.of(newNeeds)));
  }

  @Override
  public KringleFuture<Void> create(int partitions) {
    return calls.validating(() -> {
      Ranges.within("partitions", partitions, 1, MAX_PARTITIONS);
      return change((tasks, done) -> tasks.create(name, partitions, done));
    });
  }

  @Override
  public KringleFuture<EnqueuedTask> enqueue(T task, TaskOptions options) {
    return calls.validating(() -> {
      Objects.requireNonNull(task, "the task is null");
      Bytes body = write(task, Objects.requireNonNull(options, "the options are null"));
      return send(
          options.headers(),
          body.size(),
          headers -> {
            Bytes stored = Envelope.seal(headers, body);
            return (tasks, done) -> tasks.enqueue(name, stored, options, done);
          });
    });
  }

  private Bytes write(T task, TaskOptions options) {
    return Bytes.of(options.unique().isPresent() ? types.writeStable(task) : types.write(task));
  }

  @Override
  public Effect effect(T task, TaskOptions options) {
    checkName("queue", name);
    Bytes body = write(Objects.requireNonNull(task, "the task is null"), options);
    Headers traced = calls.tracing().create(name, options.headers());
    return new Effect(
        new Effect.Destination(true, name), Envelope.seal(traced, body), TaskTerms.of(options));
  }

  KringleFuture<EnqueuedTask> enqueue(OutboxPosition position, Bytes body, TaskOptions options) {
    return send(
        options.headers(),
        body.size(),
        headers -> {
          Bytes stored = Envelope.seal(headers, body);
          return (tasks, done) -> tasks.enqueue(name, position, stored, options, done);
        });
  }

  @Override
  public List<KringleFuture<EnqueuedTask>> enqueueAll(List<TaskRequest<T>> requests) {
    return enqueueAll(requests, Optional.empty());
  }

  List<KringleFuture<EnqueuedTask>> enqueueAll(
      List<TaskRequest<T>> requests, Optional<RequestKey> key) {
    KringleFuture<List<Result<EnqueuedTask>>> results =
        calls.validating(() -> enqueueBatch(requests, key));
    return IntStream.range(0, requests.size())
        .mapToObj(index -> results.onLoop().thenApply(all -> valueOf(all.get(index))))
        .toList();
  }

  private KringleFuture<List<Result<EnqueuedTask>>> enqueueBatch(
      List<TaskRequest<T>> requests, Optional<RequestKey> key) {
    if (requests.size() > MAX_BATCH_SIZE) {
      throw new IllegalArgumentException(
          "a batch may have at most " + MAX_BATCH_SIZE + " tasks, was " + requests.size());
    }
    List<TaskRequest<Bytes>> encoded =
        requests.stream()
            .map(each -> new TaskRequest<>(write(each.task(), each.options()), each.options()))
            .toList();
    // If no span starts, the headers come back as they are, and each task keeps its own trace.
    Headers relayed =
        requests.stream()
            .flatMap(each -> each.options().headers().get(Headers.TRACEPARENT).stream())
            .findFirst()
            .map(parent -> Headers.of(Headers.TRACEPARENT, parent))
            .orElse(Headers.NONE);
    return send(
        relayed,
        encoded.stream().mapToLong(each -> each.task().size()).sum(),
        traced -> {
          Map<String, String> context = traced.equals(relayed) ? Map.of() : traced.asMap();
          List<TaskRequest<Bytes>> stored =
              encoded.stream()
                  .map(each ->
                      new TaskRequest<>(
                          Envelope.seal(
                              each.options().headers().withTraceContext(context), each.task()),
                          each.options()))
                  .toList();
          return (tasks, done) -> tasks.enqueueAll(name, stored, key, done);
        });
  }

  /** Enqueues within a span; {@code prepare} receives the headers with its context. */
  private <R> KringleFuture<R> send(
      Headers headers,
      long bytes,
      Function<Headers, BiConsumer<Tasks, Consumer<Result<R>>>> prepare) {
    ApiOperation operation = ApiOperation.send("enqueue", name);
    return calls
        .tracing()
        .send(
            operation,
            headers,
            traced -> ask(operation, ENQUEUES.carrying(bytes), prepare.apply(traced)));
  }

  private static EnqueuedTask valueOf(Result<EnqueuedTask> result) {
    return result.fold(
        task -> task,
        failure -> {
          throw ApiFailures.of(failure);
        });
  }

  @Override
  public TaskWorker workWithResult(
      BiFunction<T, TaskContext, Optional<?>> handler, int concurrency) {
    Objects.requireNonNull(handler, "the handler is null");
    return workAsync(
        (task, run) -> CompletableFuture.completedFuture(handler.apply(task, run)), concurrency);
  }

  @Override
  public TaskWorker workAsync(
      BiFunction<T, TaskContext, CompletionStage<Optional<?>>> handler, int concurrency) {
    Objects.requireNonNull(handler, "the handler is null");
    Ranges.atLeast("concurrency", 1, concurrency);
    checkName("queue", name);
    return workers.start(
        name,
        concurrency,
        resources,
        (stack, slots, performer) -> stack.layer(Tasks.class).serve(name, slots, performer),
        (body, context) -> handler.apply(types.read(body), context));
  }

  @Override
  public KringleFuture<Optional<TaskStatus>> find(String id) {
    Objects.requireNonNull(id, "the id is null");
    return CallQueue.harmless(ask((tasks, done) -> tasks.find(name, id, done)));
  }

  @Override
  public KringleFuture<List<TaskStatus>> list(TaskFilter kind, String after, int max) {
    return CallQueue.harmless(
        calls.validating(() -> {
          Objects.requireNonNull(kind, "the filter is null");
          Objects.requireNonNull(after, "the id is null");
          Ranges.within("the page size", max, 1, MAX_PAGE_SIZE);
          return ask((tasks, done) -> tasks.list(name, kind, after, max, done));
        }));
  }

  @Override
  public KringleFuture<QueueStatus> status() {
    return CallQueue.harmless(ask((tasks, done) -> tasks.status(name, done)));
  }

  @Override
  public KringleFuture<Void> pause() {
    return change((tasks, done) -> tasks.pause(name, true, done));
  }

  @Override
  public KringleFuture<Void> resume() {
    return change((tasks, done) -> tasks.pause(name, false, done));
  }

  @Override
  public KringleFuture<Void> limit(QueueLimits limits) {
    Objects.requireNonNull(limits, "the limits are null");
    return change((tasks, done) -> tasks.limit(name, limits, done));
  }

  @Override
  public KringleFuture<Void> retryPolicy(RetryPolicy policy) {
    Objects.requireNonNull(policy, "the policy is null");
    return change((tasks, done) -> tasks.retryPolicy(name, Optional.of(policy), done));
  }

  @Override
  public KringleFuture<Void> removeRetryPolicy() {
    return change((tasks, done) -> tasks.retryPolicy(name, Optional.empty(), done));
  }

  @Override
  public KringleSchedules<T> schedules() {
    return new LiveSchedules<>(this);
  }

  @Override
  public KringleFuture<Boolean> cancel(String id) {
    Objects.requireNonNull(id, "the id is null");
    return ask((tasks, done) -> tasks.cancel(name, id, done));
  }

  @Override
  public KringleFuture<Boolean> retry(String id) {
    Objects.requireNonNull(id, "the id is null");
    return ask((tasks, done) -> tasks.retry(name, id, done));
  }

  @Override
  public KringleFuture<Boolean> removeDead(String id) {
    Objects.requireNonNull(id, "the id is null");
    return ask((tasks, done) -> tasks.removeDead(name, id, done));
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
    return bulk(BulkAction.DELETE).onLoop().thenApply(queues -> queues > 0);
  }

  private KringleFuture<Long> bulk(BulkAction action) {
    return ask((tasks, done) -> tasks.bulk(name, action, done));
  }

  private KringleFuture<Void> change(BiConsumer<Tasks, Consumer<Result<Boolean>>> operation) {
    return ask(operation).onLoop().thenRun(() -> {});
  }

  /** Runs an operation in a step of the node, unless the name of this queue is invalid. */
  <R> KringleFuture<R> ask(BiConsumer<Tasks, Consumer<Result<R>>> operation) {
    return calls.validating(
        () -> ask(ApiOperation.of("queue_manage", name, ""), MANAGEMENT, operation));
  }

  private <R> KringleFuture<R> ask(
      ApiOperation described, Lane lane, BiConsumer<Tasks, Consumer<Result<R>>> operation) {
    checkName("queue", name);
    return calls.ask(
        described,
        lane,
        ApiFailures::of,
        (stack, done) -> operation.accept(stack.layer(Tasks.class), done));
  }

  static void checkName(String of, String name) {
    Optional<String> violation = Names.validate(name);
    if (violation.isPresent()) {
      throw new IllegalArgumentException("the name of a " + of + " " + violation.get());
    }
  }
}
