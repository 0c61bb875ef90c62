package io.kringle.tasks.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.KringleQueue;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.RetryPolicy;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.route.TaskParameters;
import io.kringle.http.server.Response;
import io.kringle.tasks.QueueListing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** The HTTP endpoints that inspect, configure and delete queues. */
public final class QueueRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "queues";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("listQueues", TaskPaths.QUEUES, MONITOR, "lists the [queues](#queues) of the ring")
            .scope(Scope.HANDLER)
            .returns(TaskJson.QueueList.class)
            .to(request -> ok(visibleQueues(request).thenApply(TaskJson.QueueList::new))),
        get(
                "getQueue",
                TaskPaths.QUEUE,
                READ,
                "returns the status of a queue, and why its tasks wait")
            .returns(QueueStatus.class)
            .to((request, name) -> ok(queue(request, name).status())),
        put("createQueue", TaskPaths.QUEUE, ADMIN, "creates a queue with several partitions")
            .parameters(integer("partitions"))
            .statuses(204, 409)
            .to(QueueRoutes::create),
        put("pauseQueue", TaskPaths.PAUSE, ADMIN, "pauses a queue")
            .statuses(204)
            .to((request, name) -> noContent(queue(request, name).pause())),
        delete("resumeQueue", TaskPaths.PAUSE, ADMIN, "resumes a queue")
            .statuses(204)
            .to((request, name) -> noContent(queue(request, name).resume())),
        put(
                "setQueueLimits",
                TaskPaths.LIMITS,
                ADMIN,
                "sets the ring-wide [concurrency and rate limits](#tasks)")
            .parameters(integer("running"), text("rate"))
            .statuses(204)
            .to(QueueRoutes::limit),
        put(
                "setRetryPolicy",
                TaskPaths.RETRY_POLICY,
                ADMIN,
                "sets the [retry policy](#tasks) of a queue")
            .parameters(TaskParameters.RETRY_POLICY)
            .statuses(204)
            .to(QueueRoutes::setRetryPolicy),
        delete(
                "removeRetryPolicy",
                TaskPaths.RETRY_POLICY,
                ADMIN,
                "removes the retry policy of a queue")
            .statuses(204)
            .to((request, name) -> noContent(queue(request, name).removeRetryPolicy())),
        post(
                "retryDeadTasks",
                TaskPaths.RETRY_DEAD,
                PUBLISH,
                "retries all [dead tasks](#removing-tasks-and-queues)")
            .longRunning()
            .returns(TaskJson.Retried.class)
            .to((request, name) ->
                ok(queue(request, name).retryDead().thenApply(TaskJson.Retried::new))),
        delete("removeDeadTask", TaskPaths.DEAD_TASK, PUBLISH, "removes a dead task")
            .statuses(204, 404)
            .to(QueueRoutes::removeDead),
        delete("removeDeadTasks", TaskPaths.DEAD_TASKS, ADMIN, "removes all dead tasks")
            .longRunning()
            .returns(TaskJson.Removed.class)
            .to((request, name) -> removed(queue(request, name).removeDead())),
        post(
                "purgeQueue",
                TaskPaths.PURGE,
                ADMIN,
                "[removes](#removing-tasks-and-queues) all waiting tasks")
            .longRunning()
            .returns(TaskJson.Removed.class)
            .to((request, name) -> removed(queue(request, name).purge())),
        delete(
                "deleteQueue",
                TaskPaths.QUEUE,
                ADMIN,
                "[deletes](#removing-tasks-and-queues) a queue and its contents")
            .statuses(204, 404)
            .longRunning()
            .to(QueueRoutes::deleteQueue));
  }

  static KringleQueue<byte[]> queue(Request request, String name) {
    return request.node().tasks().queue(name, byte[].class);
  }

  /** Returns the queues within the prefixes of the caller's token. */
  static CompletionStage<List<QueueStatus>> visibleQueues(Request request) {
    return request.node().feature(QueueListing.class).queues(request.caller().topics());
  }

  private static CompletionStage<Response> create(Request request, String name) {
    int partitions = request.query().count("partitions", KringleQueue.MAX_PARTITIONS).orElse(1);
    return noContent(conflicting(queue(request, name).create(partitions)));
  }

  private static CompletionStage<Response> limit(Request request, String name) {
    Optional<Integer> running = request.query().count("running");
    Optional<String> rate = request.query().text("rate");
    QueueLimits limits =
        validated(() -> new QueueLimits(running, rate.map(QueueLimits.Rate::parse)));
    return noContent(queue(request, name).limit(limits));
  }

  private static CompletionStage<Response> setRetryPolicy(Request request, String name) {
    RetryPolicy policy =
        TaskParameters.retryPolicy(request.query())
            .orElseThrow(() ->
                badRequest(
                    "specify at least one of "
                        + TaskParameters.RETRY_POLICY.stream()
                            .map(Parameter::name)
                            .collect(Collectors.joining(", "))));
    return noContent(queue(request, name).retryPolicy(policy));
  }

  private static CompletionStage<Response> removeDead(Request request, String name, String id) {
    return noContentOr404(
        queue(request, name).removeDead(id), "queue '" + name + "' has no dead task " + id);
  }

  private static CompletionStage<Response> removed(CompletionStage<Long> count) {
    return ok(count.thenApply(TaskJson.Removed::new));
  }

  private static CompletionStage<Response> deleteQueue(Request request, String name) {
    return noContentOr404(queue(request, name).delete(), "there is no queue '" + name + "'");
  }
}
