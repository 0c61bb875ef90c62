package io.kringle.tasks.runtime;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleTasks;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.json.PayloadTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The application's entry point to the durable task queues on a running node. */
final class LiveTasks implements KringleTasks, FeatureRuntime {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(5);

  private final CallQueue calls;
  private final TaskWorkers workers;
  private final Kringle node;
  private final QueueMeters meters;
  private final PayloadTypes types;

  LiveTasks(NodeContext context) {
    calls = context.calls();
    workers = new TaskWorkers(context);
    node = context.node();
    types = context.payloadTypes();
    meters = new QueueMeters(context.meters());
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(KringleTasks.class, this);
  }

  @Override
  public void metrics(ProtocolStack stack, MetricsSnapshot metrics) {
    meters.update(TasksLayer.tasks(stack).stats().queues());
  }

  @Override
  public <T> KringleQueue<T> queue(String name, Class<T> type) {
    return new LiveQueue<>(
        this, calls, Objects.requireNonNull(name, "the name is null"), types.of(type), List.of());
  }

  @Override
  public KringleFuture<List<QueueStatus>> queues() {
    return node.members()
        .list(LIST_TIMEOUT)
        .thenCompose(
            ring -> {
              CompletionStage<List<QueueStatus>> all = CompletableFuture.completedFuture(List.of());
              List<String> suspended = ring.resources(TasksLayer.SUSPENDED_QUEUES);
              Set<String> queues = new TreeSet<>(ring.resources(TasksLayer.QUEUES));
              queues.addAll(suspended);
              for (String queue : queues) {
                all =
                    suspended.contains(queue)
                        ? all.thenApply(some -> with(some, suspendedStatus(queue)))
                        : all.thenCombine(status(queue), LiveTasks::with);
              }
              return all;
            });
  }

  private static QueueStatus suspendedStatus(String queue) {
    String reason = "the queue is suspended, so its counts are unknown; see 'kringle status'";
    return new QueueStatus(
        queue, 1, 0, 0, 0, 0, Duration.ZERO, false, QueueLimits.NONE, Optional.empty(), reason);
  }

  private static List<QueueStatus> with(List<QueueStatus> some, QueueStatus another) {
    List<QueueStatus> all = new ArrayList<>(some);
    all.add(another);
    return all;
  }

  KringleFuture<QueueStatus> status(String queue) {
    return calls.ask((stack, done) -> TasksLayer.tasks(stack).status(queue, done));
  }

  Registration begin(
      String queue, int concurrency, List<ResourceRequest> needs, AttemptHandler handler) {
    return workers.start(
        queue,
        concurrency,
        needs,
        (stack, slots, performer) -> TasksLayer.tasks(stack).serve(queue, slots, performer),
        handler);
  }

  @Override
  public void attach(ProtocolStack stack) {
    workers.abandon();
  }

  @Override
  public void close() {
    workers.abandon();
  }

  @Override
  public void restarted() {
    workers.reopen();
  }

  @Override
  public CompletionStage<Void> drain() {
    return workers.drain();
  }
}
