package io.kringle.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.EnqueuedTask;
import io.kringle.KringleException;
import io.kringle.KringleQueue;
import io.kringle.KringleTasks;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.http.server.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/queues/{queue}/tasks:batch}: adds many tasks, in order. Each has its own result; see
 * {@link KringleQueue#enqueueAll}.
 */
final class TaskBatchResource {
  private final KringleTasks tasks;
  private final BodyReader bodies;

  TaskBatchResource(KringleTasks tasks, BodyReader bodies) {
    this.tasks = tasks;
    this.bodies = bodies;
  }

  CompletionStage<Response> add(Request request, String queue) {
    TaskOptions options = QueueResource.options(request.query());
    return bodies.read(request, body -> add(queue, parse(Json.parse(body), options)));
  }

  private static List<TaskRequest<byte[]>> parse(JsonNode body, TaskOptions options) {
    JsonNode listed = body.path("tasks");
    if (!listed.isArray() || body.size() != 1 || listed.size() > KringleQueue.MAX_BATCH_SIZE) {
      throw new Problem.Refusal(
          400,
          "the body has one field, the list 'tasks', of up to "
              + KringleQueue.MAX_BATCH_SIZE
              + " tasks");
    }
    List<TaskRequest<byte[]>> tasks = new ArrayList<>();
    for (JsonNode each : listed) {
      BatchFields fields = new BatchFields("task ", tasks.size(), each);
      byte[] value = fields.value();
      try {
        tasks.add(
            new TaskRequest<>(value, fields.text("unique").map(options::unique).orElse(options)));
      } catch (IllegalArgumentException invalid) {
        throw fields.refusal(String.valueOf(invalid.getMessage()));
      }
      fields.refuseOthers();
    }
    return tasks;
  }

  private CompletionStage<Response> add(String name, List<TaskRequest<byte[]>> added) {
    KringleQueue<byte[]> queue = tasks.queue(name, byte[].class);
    List<CompletableFuture<ObjectNode>> results =
        queue.enqueueAll(added).stream()
            .map(
                task ->
                    task.thenApply(TaskBatchResource::result)
                        .exceptionally(TaskBatchResource::failure)
                        .toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              ArrayNode listed = Json.array();
              results.forEach(result -> listed.add(result.join()));
              return Json.response(200, Json.object().set("results", listed));
            });
  }

  private static ObjectNode result(EnqueuedTask task) {
    return Json.object().put("status", task.isNew() ? 201 : 200).put("id", task.id());
  }

  private static ObjectNode failure(Throwable thrown) {
    Throwable cause = Problem.cause(thrown);
    Problem problem =
        cause instanceof KringleException failure
            ? Problem.of(failure)
            : Problem.of(500, "internal error: " + cause.getClass().getSimpleName());
    return Json.object()
        .put("status", problem.status())
        .put("type", problem.type())
        .put("detail", problem.detail());
  }
}
