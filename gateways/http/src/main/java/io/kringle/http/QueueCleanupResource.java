package io.kringle.http;

import io.kringle.KringleQueue;
import io.kringle.KringleTasks;
import io.kringle.http.server.Response;
import java.util.concurrent.CompletionStage;

/** Retries or removes dead tasks, and purges or deletes queues. Responds when that is complete. */
final class QueueCleanupResource {
  private final KringleTasks tasks;

  QueueCleanupResource(KringleTasks tasks) {
    this.tasks = tasks;
  }

  private KringleQueue<byte[]> queue(String name) {
    return tasks.queue(name, byte[].class);
  }

  CompletionStage<Response> retryDead(Request request, String queue) {
    return queue(queue).retryDead().thenApply(count -> counted("retried", count));
  }

  CompletionStage<Response> removeAllDead(Request request, String queue) {
    return queue(queue).removeDead().thenApply(count -> counted("removed", count));
  }

  CompletionStage<Response> removeDead(Request request, String queue, String id) {
    return queue(queue)
        .removeDead(id)
        .thenApply(
            isRemoved -> noContentOr404(isRemoved, "queue '" + queue + "' has no dead task " + id));
  }

  CompletionStage<Response> purge(Request request, String queue) {
    return queue(queue).purge().thenApply(count -> counted("removed", count));
  }

  CompletionStage<Response> delete(Request request, String queue) {
    return queue(queue)
        .delete()
        .thenApply(existed -> noContentOr404(existed, "there is no queue '" + queue + "'"));
  }

  private static Response counted(String field, long count) {
    return Json.response(200, Json.object().put(field, count));
  }

  private static Response noContentOr404(boolean isDone, String problem) {
    return isDone ? Response.of(204) : Problem.of(404, problem).response();
  }
}
