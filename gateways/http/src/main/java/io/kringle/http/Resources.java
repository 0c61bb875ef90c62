package io.kringle.http;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleTopics;
import io.kringle.auth.Tokens;
import io.kringle.spi.GatewaySettings;
import io.kringle.spi.HttpSettings;
import java.util.concurrent.ForkJoinPool;

/** The resources of a node: their methods answer the rows of {@link RouteTable}. */
record Resources(
    KeyResource keys,
    ScanResource scans,
    BatchResource batches,
    WatchStreams watches,
    TopicResource topics,
    TopicStreams streams,
    DeadLetterResource deadLetters,
    ServiceResource services,
    WorkStreams work,
    QueueResource queues,
    TaskBatchResource taskBatches,
    QueueCleanupResource cleanup,
    ScheduleResource schedules,
    BroadcastResource broadcasts,
    RingResource ring,
    ArcResource arcs,
    TokenResource tokens,
    LeaveResource leave,
    MonitoringResource monitoring) {

  /**
   * Those of a node.
   *
   * @param tokens of the ring
   * @param bodies reads values
   */
  static Resources of(
      Kringle node, HttpSettings settings, ServerLimits limits, Tokens tokens, BodyReader bodies) {
    GatewaySettings gateway = settings.gateway();
    BodyReader tasks = bodies.upTo(KringleQueue.MAX_TASK_BYTES);
    StreamSlots slots = new StreamSlots(gateway.maxEventStreams(), limits.waitingBytes());
    return new Resources(
        new KeyResource(node.store(), bodies),
        new ScanResource(node.store()),
        new BatchResource(
            node.store(), bodies.upTo(BatchResource.MAX_BYTES), ForkJoinPool.commonPool()),
        new WatchStreams(node.store().onLoop(), gateway, slots),
        new TopicResource(
            node.topics(),
            bodies.upTo(KringleTopics.MAX_MESSAGE_BYTES),
            bodies,
            gateway.anycastTimeout(),
            limits.maxTimeout()),
        new TopicStreams(node.topics().onLoop(), gateway, slots, node.id()),
        new DeadLetterResource(node.topics()),
        new ServiceResource(node.services(), bodies, gateway.anycastTimeout(), limits.maxTimeout()),
        new WorkStreams(node.services().onLoop(), node.tasks(), gateway, slots, bodies),
        new QueueResource(node.tasks(), tasks),
        new TaskBatchResource(node.tasks(), bodies.upTo(BatchResource.MAX_BYTES)),
        new QueueCleanupResource(node.tasks()),
        new ScheduleResource(node.tasks(), tasks),
        new BroadcastResource(node.broadcasts(), bodies, gateway.walkTimeout()),
        new RingResource(node, gateway.walkTimeout()),
        new ArcResource(node, bodies),
        new TokenResource(tokens, bodies),
        new LeaveResource(node, bodies),
        new MonitoringResource(node));
  }
}
