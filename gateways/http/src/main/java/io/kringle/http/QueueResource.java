package io.kringle.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleQueue;
import io.kringle.KringleTasks;
import io.kringle.QueueLimits;
import io.kringle.QueueStatus;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskStatus;
import io.kringle.auth.Role;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/queues}: adds tasks, tells what became of them, and what waits. */
final class QueueResource {
  private static final Duration SHORTEST = Duration.ofMillis(1);

  private final KringleTasks tasks;
  private final BodyReader bodies;

  QueueResource(KringleTasks tasks, BodyReader bodies) {
    this.tasks = tasks;
    this.bodies = bodies;
  }

  private KringleQueue<byte[]> queue(String name) {
    return tasks.queue(name, byte[].class);
  }

  CompletionStage<Response> add(Request request, String queue) {
    TaskOptions options = options(request.query());
    return bodies
        .read(request, body -> queue(queue).enqueue(body, options))
        .thenApply(
            task ->
                Json.response(
                        task.isNew() ? 201 : 200,
                        Json.object().put("id", task.id()).put("new", task.isNew()))
                    .header("Location", request.path() + "/" + task.id()));
  }

  static TaskOptions options(Parameters query) {
    TaskOptions defaults = TaskOptions.DEFAULT;
    if (query.text("in").isPresent() && query.text("at").isPresent()) {
      throw new Problem.Refusal(400, "a task begins in a time or at one: say in or at, not both");
    }
    try {
      return new TaskOptions(
          query.time("in", Duration.ZERO, TaskOptions.MAX_DURATION).orElse(defaults.delay()),
          query.instant("at"),
          query.text("unique"),
          query.text("tenant").orElse(defaults.tenant()),
          query.count("priority").orElse(defaults.priority()),
          query.count("max-attempts").orElse(defaults.maxAttempts()),
          query.time("timeout", SHORTEST, TaskOptions.MAX_DURATION).orElse(defaults.timeout()),
          query.time("expire-after", SHORTEST, TaskOptions.MAX_DURATION),
          query.text("lane"));
    } catch (IllegalArgumentException outOfRange) {
      throw new Problem.Refusal(400, String.valueOf(outOfRange.getMessage()));
    }
  }

  CompletionStage<Response> find(Request request, String queue, String id) {
    return queue(queue)
        .find(id)
        .thenApply(
            found ->
                found.map(task -> Json.response(200, json(task))).orElseGet(() -> none(queue, id)));
  }

  private static ObjectNode json(TaskStatus task) {
    ObjectNode json =
        Json.object()
            .put("id", task.id())
            .put("state", state(task))
            .put("attempt", task.attempt())
            .put("maxAttempts", task.maxAttempts())
            .put("reason", task.reason());
    task.output().ifPresent(output -> Json.putText(json, "result", output));
    task.body().ifPresent(body -> Json.putText(json, "body", body));
    return json;
  }

  private static String state(TaskStatus task) {
    return task.state().name().toLowerCase(Locale.ROOT);
  }

  CompletionStage<Response> list(Request request, String queue) {
    Parameters query = request.query();
    TaskFilter kind =
        switch (query.text("kind").orElse("open")) {
          case "open" -> TaskFilter.OPEN;
          case "ended" -> TaskFilter.ENDED;
          case "dead" -> TaskFilter.DEAD;
          default -> throw new Problem.Refusal(400, "kind is open, ended or dead");
        };
    int max = query.count("limit").orElse(KringleQueue.MAX_PAGE_SIZE);
    if (max < 1 || max > KringleQueue.MAX_PAGE_SIZE) {
      throw new Problem.Refusal(400, "limit is 1 to " + KringleQueue.MAX_PAGE_SIZE);
    }
    return queue(queue)
        .list(kind, query.text("after").orElse(""), max)
        .thenApply(
            tasks -> {
              ArrayNode listed = Json.array();
              tasks.forEach(task -> listed.add(json(task)));
              return Json.response(200, Json.object().set("tasks", listed));
            });
  }

  CompletionStage<Response> all(Request request) {
    return tasks
        .queues()
        .thenApply(
            queues -> {
              ArrayNode listed = Json.array();
              visible(request, queues).forEach(each -> listed.add(json(each)));
              return Json.response(200, Json.object().set("queues", listed));
            });
  }

  /** Returns the queues within the prefixes of the caller's token. */
  static List<QueueStatus> visible(Request request, List<QueueStatus> queues) {
    return queues.stream()
        .filter(queue -> request.caller().nameDenial(Role.MONITOR, queue.name()).isEmpty())
        .toList();
  }

  CompletionStage<Response> status(Request request, String queue) {
    return queue(queue).status().thenApply(status -> Json.response(200, json(status)));
  }

  private static ObjectNode json(QueueStatus queue) {
    ObjectNode limits = Json.object();
    queue.limits().running().ifPresent(count -> limits.put("running", count));
    queue.limits().rate().ifPresent(rate -> limits.put("rate", rate.toString()));
    return Json.object()
        .put("queue", queue.name())
        .put("partitions", queue.partitions())
        .put("waiting", queue.waiting())
        .put("running", queue.running())
        .put("dead", queue.dead())
        .put("nodes", queue.nodes())
        .put("oldestMillis", queue.oldest().toMillis())
        .put("paused", queue.isPaused())
        .put("reason", queue.reason())
        .set("limits", limits);
  }

  CompletionStage<Response> create(Request request, String queue) {
    int partitions = request.query().count("partitions").orElse(1);
    if (partitions < 1 || partitions > KringleQueue.MAX_PARTITIONS) {
      throw new Problem.Refusal(
          400,
          "partitions must be between 1 and "
              + KringleQueue.MAX_PARTITIONS
              + ", was "
              + partitions);
    }
    return Problem.conflicting(queue(queue).create(partitions)).thenApply(done -> Response.of(204));
  }

  CompletionStage<Response> pause(Request request, String queue) {
    return queue(queue).pause().thenApply(done -> Response.of(204));
  }

  CompletionStage<Response> resume(Request request, String queue) {
    return queue(queue).resume().thenApply(done -> Response.of(204));
  }

  CompletionStage<Response> limit(Request request, String queue) {
    Parameters query = request.query();
    QueueLimits limits;
    try {
      limits =
          new QueueLimits(query.count("running"), query.text("rate").map(QueueLimits.Rate::parse));
    } catch (IllegalArgumentException invalid) {
      throw new Problem.Refusal(400, String.valueOf(invalid.getMessage()));
    }
    return queue(queue).limit(limits).thenApply(done -> Response.of(204));
  }

  private static Response none(String queue, String id) {
    return Problem.of(404, "queue '" + queue + "' knows of no such task: " + id).response();
  }

  CompletionStage<Response> cancel(Request request, String queue, String id) {
    return done(queue, id, queue(queue).cancel(id), "a task that has its outcome stays as it is");
  }

  CompletionStage<Response> retry(Request request, String queue, String id) {
    return done(
        queue, id, Problem.conflicting(queue(queue).retry(id)), "only a dead task is run anew");
  }

  /** What came of a change; if nothing, that is for the state of the task, or there is none. */
  private CompletionStage<Response> done(
      String queue, String id, CompletionStage<Boolean> change, String rule) {
    return change.thenCompose(
        isDone ->
            isDone
                ? CompletableFuture.completedFuture(Response.of(204))
                : queue(queue)
                    .find(id)
                    .thenApply(
                        found ->
                            found
                                .map(task -> "task " + id + " is " + state(task) + ": " + rule)
                                .map(reason -> Problem.of(409, reason).response())
                                .orElseGet(() -> none(queue, id))));
  }
}
