package io.kringle.http;

import static io.kringle.http.RouteBuilder.delete;
import static io.kringle.http.RouteBuilder.get;
import static io.kringle.http.RouteBuilder.post;
import static io.kringle.http.RouteBuilder.put;
import static io.kringle.http.RouteBuilder.stream;

import io.kringle.auth.Role;
import java.util.List;

/**
 * All that the gateway answers, row by row. A row names its path, the role that it needs, the
 * parameters of the query that it knows, the statuses that it answers, and the method of a resource
 * that handles it. That method takes the request, and then the names in the path in their order.
 *
 * <p>Everything else follows from the rows: which request goes where, the refusal of others, and
 * the table in {@code docs/http.md}.
 */
final class RouteTable {
  /** The statuses that any call may answer; {@code docs/http.md} explains them. */
  static final List<Integer> COMMON_STATUSES = List.of(400, 401, 403, 414, 417, 429, 500, 503, 504);

  static final List<Route> ROWS =
      List.of(
          get("/v1/kv")
              .does("lists records, [page by page](#records)")
              .needs(Scope.QUERY, Role.READ)
              .parameters("prefix", "limit", "after")
              .answers(200)
              .by(Resources::scans, ScanResource::page),
          get("/v1/kv/{key...}")
              .does("reads a [record](#records)")
              .needs(Scope.KEY, Role.READ)
              .parameters("stale-ok")
              .answers(200, 304, 404, 412)
              .by(Resources::keys, KeyResource::get),
          put("/v1/kv/{key...}")
              .does("writes a record")
              .needs(Scope.KEY, Role.WRITE)
              .parameters("ttl")
              .answers(200, 201, 412, 413, 415)
              .by(Resources::keys, KeyResource::put),
          delete("/v1/kv/{key...}")
              .does("deletes a record")
              .needs(Scope.KEY, Role.WRITE)
              .answers(204, 404, 412)
              .by(Resources::keys, KeyResource::delete),
          post("/v1/kv:batch")
              .does("reads, writes and deletes [many records](#batches)")
              .needs(Scope.HANDLER, Role.READ, Role.WRITE)
              .answers(200, 413, 415)
              .by(Resources::batches, BatchResource::carryOut),
          stream("/v1/watch")
              .does("[watches](#watching-records) a key, or all keys with a prefix")
              .needs(Scope.QUERY, Role.READ)
              .parameters("key", "prefix")
              .answers(200)
              .by(Resources::watches, WatchStreams::open),
          post("/v1/topics/{topic}")
              .does("[publishes](#publishing) a message")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(202, 413, 415)
              .by(Resources::topics, TopicResource::publish),
          stream("/v1/topics/{topic}")
              .does("[subscribes](#subscribing) to a topic")
              .needs(Scope.TOPIC, Role.READ)
              .parameters(
                  "from",
                  "durable",
                  "group",
                  "ack-timeout",
                  "max-attempts",
                  "retry-delay",
                  "acknowledge",
                  "accept")
              .answers(200)
              .by(Resources::streams, TopicStreams::open),
          post("/v1/topics/{topic}/streams/{stream}/ack")
              .does("[acknowledges](#acknowledging) messages of an open stream")
              .needs(Scope.TOPIC, Role.READ)
              .parameters("message", "upto")
              .answers(200, 404)
              .by(Resources::streams, TopicStreams::acknowledge),
          post("/v1/topics/{topic}/anycast")
              .does("offers a message to subscribers until [one takes it](#anycast)")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .parameters("order", "timeout", "idempotent", "acceptors")
              .answers(200, 404, 413, 415)
              .by(Resources::topics, TopicResource::anycast),
          put("/v1/topics/{topic}/retention")
              .does("sets [how much of a topic is kept](#retention)")
              .needs(Scope.TOPIC, Role.ADMIN)
              .parameters("items", "bytes", "age")
              .answers(200)
              .by(Resources::topics, TopicResource::retain),
          delete("/v1/topics/{topic}/durable/{name...}")
              .does("forgets a durable subscription")
              .needs(Scope.TOPIC, Role.ADMIN)
              .answers(204, 404)
              .by(Resources::topics, TopicResource::forget),
          get("/v1/topics/{topic}/groups/{group}/dead-letters")
              .does("lists [dead letters](#dead-letters) of a group")
              .needs(Scope.TOPIC, Role.READ)
              .parameters("after")
              .answers(200)
              .by(Resources::deadLetters, DeadLetterResource::list),
          post("/v1/topics/{topic}/groups/{group}/dead-letters")
              .does("publishes a dead letter on the topic again")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .parameters("message")
              .answers(200, 404)
              .by(Resources::deadLetters, DeadLetterResource::republish),
          post("/v1/services/{service}/{key...}")
              .does("asks the [service](#services) of the node that owns a key")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .parameters("timeout")
              .answers(200, 404, 413, 415, 429, 502)
              .by(Resources::services, ServiceResource::call),
          stream("/v1/services/{service}")
              .does("[serves](#serving): the client answers requests to this node")
              .needs(Scope.TOPIC, Role.WORK)
              .parameters(
                  "concurrency", "confirm", "deduplicate", "idempotent", "needs", "anywhere")
              .answers(200, 409)
              .by(Resources::work, WorkStreams::serve),
          get("/v1/queues")
              .does("lists the [queues](#queues) of the ring, and why tasks wait")
              .needs(Scope.HANDLER, Role.MONITOR)
              .answers(200)
              .by(Resources::queues, QueueResource::all),
          get("/v1/queues/{queue}")
              .does("tells what waits in a queue, and why")
              .needs(Scope.TOPIC, Role.READ)
              .answers(200)
              .by(Resources::queues, QueueResource::status),
          put("/v1/queues/{queue}")
              .does("creates a queue with [several partitions](tasks.md#partitions)")
              .needs(Scope.TOPIC, Role.ADMIN)
              .parameters("partitions")
              .answers(204, 409)
              .by(Resources::queues, QueueResource::create),
          put("/v1/queues/{queue}/pause")
              .does("has no task of a queue begin")
              .needs(Scope.TOPIC, Role.ADMIN)
              .answers(204)
              .by(Resources::queues, QueueResource::pause),
          delete("/v1/queues/{queue}/pause")
              .does("has tasks begin again")
              .needs(Scope.TOPIC, Role.ADMIN)
              .answers(204)
              .by(Resources::queues, QueueResource::resume),
          put("/v1/queues/{queue}/limits")
              .does("has only so many tasks [run or begin](#tasks) in the whole ring")
              .needs(Scope.TOPIC, Role.ADMIN)
              .parameters("running", "rate")
              .answers(204)
              .by(Resources::queues, QueueResource::limit),
          get("/v1/queues/{queue}/tasks")
              .does("lists tasks of a queue")
              .needs(Scope.TOPIC, Role.READ)
              .parameters("kind", "after", "limit")
              .answers(200)
              .by(Resources::queues, QueueResource::list),
          post("/v1/queues/{queue}/tasks")
              .does("adds a [task](#tasks) to a queue")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .parameters(
                  "in",
                  "at",
                  "unique",
                  "tenant",
                  "lane",
                  "priority",
                  "max-attempts",
                  "timeout",
                  "expire-after")
              .answers(200, 201, 413, 415)
              .by(Resources::queues, QueueResource::add),
          post("/v1/queues/{queue}/tasks:batch")
              .does("adds [many tasks](#tasks)")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .parameters(
                  "in",
                  "at",
                  "tenant",
                  "lane",
                  "priority",
                  "max-attempts",
                  "timeout",
                  "expire-after")
              .answers(200, 413, 415)
              .by(Resources::taskBatches, TaskBatchResource::add),
          get("/v1/queues/{queue}/tasks/{task}")
              .does("tells what is known of a task")
              .needs(Scope.TOPIC, Role.READ)
              .answers(200, 404)
              .by(Resources::queues, QueueResource::find),
          delete("/v1/queues/{queue}/tasks/{task}")
              .does("cancels a task that has no outcome yet")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(204, 404, 409)
              .by(Resources::queues, QueueResource::cancel),
          post("/v1/queues/{queue}/tasks/{task}/retry")
              .does("runs a dead task anew")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(204, 404, 409)
              .by(Resources::queues, QueueResource::retry),
          post("/v1/queues/{queue}/dead:retry")
              .does("retries all [dead tasks](#removing-tasks-and-queues)")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(200)
              .longRunning()
              .by(Resources::cleanup, QueueCleanupResource::retryDead),
          delete("/v1/queues/{queue}/dead/{task}")
              .does("removes a dead task")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(204, 404)
              .by(Resources::cleanup, QueueCleanupResource::removeDead),
          delete("/v1/queues/{queue}/dead")
              .does("removes all dead tasks")
              .needs(Scope.TOPIC, Role.ADMIN)
              .answers(200)
              .longRunning()
              .by(Resources::cleanup, QueueCleanupResource::removeAllDead),
          post("/v1/queues/{queue}/purge")
              .does("[removes](#removing-tasks-and-queues) all waiting tasks")
              .needs(Scope.TOPIC, Role.ADMIN)
              .answers(200)
              .longRunning()
              .by(Resources::cleanup, QueueCleanupResource::purge),
          delete("/v1/queues/{queue}")
              .does("[deletes](#removing-tasks-and-queues) a queue with all that is in it")
              .needs(Scope.TOPIC, Role.ADMIN)
              .answers(204, 404)
              .longRunning()
              .by(Resources::cleanup, QueueCleanupResource::delete),
          get("/v1/schedules")
              .does("lists the [schedules](#schedules) of all queues")
              .needs(Scope.HANDLER, Role.MONITOR)
              .answers(200)
              .by(Resources::schedules, ScheduleResource::ofAllQueues),
          get("/v1/queues/{queue}/schedules")
              .does("lists the [schedules](#schedules) of a queue")
              .needs(Scope.TOPIC, Role.READ)
              .answers(200)
              .by(Resources::schedules, ScheduleResource::all),
          put("/v1/queues/{queue}/schedules/{schedule}")
              .does("has the body added as a task again and again")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .parameters(
                  "cron",
                  "zone",
                  "every",
                  "once",
                  "missed",
                  "overlaps",
                  "tenant",
                  "priority",
                  "max-attempts",
                  "timeout",
                  "expire-after")
              .answers(200, 413, 415)
              .by(Resources::schedules, ScheduleResource::put),
          get("/v1/queues/{queue}/schedules/{schedule}")
              .does("tells what a schedule does")
              .needs(Scope.TOPIC, Role.READ)
              .answers(200, 404)
              .by(Resources::schedules, ScheduleResource::find),
          delete("/v1/queues/{queue}/schedules/{schedule}")
              .does("ends a schedule")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(204, 404)
              .by(Resources::schedules, ScheduleResource::remove),
          put("/v1/queues/{queue}/schedules/{schedule}/pause")
              .does("has a schedule pause")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(204, 404)
              .by(Resources::schedules, ScheduleResource::pause),
          delete("/v1/queues/{queue}/schedules/{schedule}/pause")
              .does("has a schedule go on")
              .needs(Scope.TOPIC, Role.PUBLISH)
              .answers(204, 404)
              .by(Resources::schedules, ScheduleResource::resume),
          stream("/v1/queues/{queue}/work")
              .does("[works](#working-on-tasks) on the tasks of a queue")
              .needs(Scope.TOPIC, Role.WORK)
              .parameters("concurrency", "confirm", "needs")
              .answers(200, 409)
              .by(Resources::work, WorkStreams::work),
          post("/v1/work/{stream}/{number}")
              .does("answers a request, or says what came of a task, of an open stream")
              .needs(Scope.HANDLER, Role.WORK)
              .parameters("failed", "returned")
              .answers(204, 404, 413, 415)
              .by(Resources::work, WorkStreams::answer),
          delete("/v1/work/{stream}")
              .does("has a stream [end in order](#serving)")
              .needs(Scope.HANDLER, Role.WORK)
              .answers(204, 404)
              .by(Resources::work, WorkStreams::retire),
          post("/v1/broadcast")
              .does("sends a message to [every node](#broadcast)")
              .needs(Scope.RING, Role.PUBLISH)
              .parameters("flood")
              .answers(200, 202, 413, 415)
              .by(Resources::broadcasts, BroadcastResource::send),
          get("/v1/locate/{key...}")
              .does("tells which nodes keep a key")
              .needs(Scope.KEY, Role.READ)
              .answers(200)
              .by(Resources::ring, RingResource::locate),
          get("/v1/ring")
              .does("describes this node")
              .needs(Scope.RING, Role.MONITOR)
              .answers(200)
              .by(Resources::ring, RingResource::describe),
          get("/v1/ring/nodes")
              .does("lists [all nodes and arcs](#the-ring)")
              .needs(Scope.RING, Role.MONITOR)
              .answers(200)
              .by(Resources::ring, RingResource::nodes),
          get("/v1/leave")
              .does("tells how far this node is with [leaving](#leaving)")
              .needs(Scope.RING, Role.MONITOR)
              .answers(200)
              .by(Resources::leave, LeaveResource::progress),
          post("/v1/leave")
              .does("has this node leave its ring for good")
              .needs(Scope.RING, Role.ADMIN)
              .answers(202, 409, 413, 415)
              .by(Resources::leave, LeaveResource::begin),
          delete("/v1/leave")
              .does("has this node stay")
              .needs(Scope.RING, Role.ADMIN)
              .answers(200)
              .by(Resources::leave, LeaveResource::cancel),
          post("/v1/arcs/{arc}/recover")
              .does("[recovers](#recovery) an arc that has lost its majority")
              .needs(Scope.RING, Role.ADMIN)
              .answers(200, 409, 413, 415)
              .by(Resources::arcs, ArcResource::recover),
          get("/v1/tokens")
              .does("lists the [tokens](#tokens) of the ring")
              .needs(Scope.RING, Role.ADMIN)
              .parameters("after")
              .answers(200)
              .by(Resources::tokens, TokenResource::list),
          post("/v1/tokens")
              .does("makes a token")
              .needs(Scope.RING, Role.ADMIN)
              .answers(201, 413, 415)
              .by(Resources::tokens, TokenResource::create),
          delete("/v1/tokens/{token}")
              .does("revokes a token")
              .needs(Scope.RING, Role.ADMIN)
              .answers(204, 404)
              .by(Resources::tokens, TokenResource::revoke),
          get("/metrics")
              .does("metrics for Prometheus")
              .needs(Scope.RING, Role.MONITOR)
              .answers(200)
              .by(Resources::monitoring, MonitoringResource::metrics),
          get("/livez")
              .does("whether the process is [live](#health)")
              .needsNothing()
              .answers(200)
              .by(Resources::monitoring, MonitoringResource::live),
          get("/readyz")
              .does("whether the node can serve requests")
              .needsNothing()
              .answers(200)
              .by(Resources::monitoring, MonitoringResource::ready),
          get("/healthz")
              .does("all that is wrong with the node")
              .needs(Scope.RING, Role.MONITOR)
              .answers(200)
              .by(Resources::monitoring, MonitoringResource::health));

  private RouteTable() {}
}
