package io.kringle.tasks.runtime;

import io.kringle.EnqueuedTask;
import io.kringle.KringleFuture;
import io.kringle.KringleTasks;
import io.kringle.MemberList;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.common.Bytes;
import io.kringle.common.RequestKey;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.OutboxReceivers;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.OutboxPosition;
import io.kringle.tasks.KeyedEnqueues;
import io.kringle.tasks.QueueListing;
import io.kringle.tasks.protocol.Tasks;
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
final class LiveTasks extends WorkerRuntime
    implements KringleTasks, KeyedEnqueues, QueueListing, OutboxReceivers.Queues {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(5);

  private final QueueMeters meters;

  LiveTasks(NodeContext context) {
    super(context);
    meters = new QueueMeters(context.meters());
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(
        KringleTasks.class,
        this,
        KeyedEnqueues.class,
        this,
        QueueListing.class,
        this,
        OutboxReceivers.Queues.class,
        this);
  }

  @Override
  public void metrics(ProtocolStack stack, MetricsSnapshot metrics) {
    meters.update(stack.layer(Tasks.class).queues());
  }

  @Override
  public KringleFuture<?> enqueue(
      String queue, OutboxPosition position, byte[] task, TaskOptions options) {
    return queue(queue, byte[].class).enqueue(position, Bytes.of(task), options);
  }

  @Override
  public List<KringleFuture<EnqueuedTask>> enqueueAll(
      String queue, List<TaskRequest<byte[]>> tasks, RequestKey key) {
    return queue(queue, byte[].class).enqueueAll(tasks, Optional.of(key));
  }

  @Override
  public <T> LiveQueue<T> queue(String name, Class<T> type) {
    Objects.requireNonNull(name, "the name is null");
    return new LiveQueue<>(this, context.calls(), name, context.payloadTypes().of(type), List.of());
  }

  @Override
  public KringleFuture<List<QueueStatus>> queues() {
    return queues(Grant.ALL);
  }

  @Override
  public KringleFuture<List<QueueStatus>> queues(List<String> prefixes) {
    return CallQueue.harmless(
        context.listResources(Role.MONITOR, prefixes, LIST_TIMEOUT).thenCompose(this::statuses));
  }

  private CompletionStage<List<QueueStatus>> statuses(MemberList ring) {
    CompletionStage<List<QueueStatus>> all = CompletableFuture.completedFuture(List.of());
    List<String> suspended = ring.resources(Tasks.SUSPENDED_QUEUES);
    Set<String> queues = new TreeSet<>(ring.resources(Tasks.QUEUES));
    queues.addAll(suspended);
    for (String queue : queues) {
      all =
          suspended.contains(queue)
              ? all.thenApply(some -> with(some, suspendedStatus(queue)))
              : all.thenCombine(queue(queue, byte[].class).status(), LiveTasks::with);
    }
    return all;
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
}
