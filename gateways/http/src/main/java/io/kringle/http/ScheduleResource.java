package io.kringle.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleSchedules;
import io.kringle.KringleTasks;
import io.kringle.QueueStatus;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** {@code /v1/queues/{queue}/schedules}: what adds tasks again and again. */
final class ScheduleResource {
  private final KringleTasks tasks;
  private final BodyReader bodies;

  ScheduleResource(KringleTasks tasks, BodyReader bodies) {
    this.tasks = tasks;
    this.bodies = bodies;
  }

  private KringleSchedules<byte[]> of(String queue) {
    return tasks.queue(queue, byte[].class).schedules();
  }

  CompletionStage<Response> put(Request request, String queue, String name) {
    Schedule schedule = schedule(request.query());
    TaskOptions options = QueueResource.options(request.query());
    return bodies
        .read(request, body -> of(queue).put(name, schedule, body, options))
        .thenApply(status -> Json.response(200, json(status)));
  }

  private static Schedule schedule(Parameters query) {
    List<Schedule> said =
        Stream.of(
                query
                    .text("cron")
                    .map(line -> Schedule.cron(line, query.text("zone").orElse("UTC"))),
                query.text("every").map(Schedule::every),
                query.instant("once").map(Schedule::once))
            .flatMap(Optional::stream)
            .toList();
    if (said.size() != 1) {
      throw new Problem.Refusal(400, "a schedule has one of cron, every and once");
    }
    if (query.text("zone").isPresent() && query.text("cron").isEmpty()) {
      throw new Problem.Refusal(400, "a zone is said of cron only");
    }
    Schedule times = said.get(0);
    try {
      return new Schedule(
          times.times(), query.count("missed").orElse(times.missed()), query.flag("overlaps"));
    } catch (IllegalArgumentException outOfRange) {
      throw new Problem.Refusal(400, String.valueOf(outOfRange.getMessage()));
    }
  }

  CompletionStage<Response> all(Request request, String queue) {
    return list(List.of(queue));
  }

  CompletionStage<Response> ofAllQueues(Request request) {
    return tasks
        .queues()
        .thenCompose(
            queues ->
                list(
                    QueueResource.visible(request, queues).stream()
                        .map(QueueStatus::name)
                        .toList()));
  }

  /** Asks one queue after the other, as there may be thousands. */
  private CompletionStage<Response> list(List<String> queues) {
    ArrayNode listed = Json.array();
    CompletionStage<?> lookup = CompletableFuture.completedFuture(null);
    for (String queue : queues) {
      lookup =
          lookup
              .thenCompose(before -> of(queue).list())
              .thenAccept(all -> all.forEach(each -> listed.add(json(each).put("queue", queue))));
    }
    return lookup.thenApply(all -> Json.response(200, Json.object().set("schedules", listed)));
  }

  CompletionStage<Response> find(Request request, String queue, String name) {
    return of(queue)
        .find(name)
        .thenApply(
            found ->
                found
                    .map(schedule -> Json.response(200, json(schedule)))
                    .orElseGet(() -> none(queue, name)));
  }

  private static ObjectNode json(ScheduleStatus schedule) {
    ObjectNode json =
        Json.object()
            .put("schedule", schedule.name())
            .put("times", schedule.times())
            .put("paused", schedule.isPaused())
            .put("added", schedule.added())
            .put("skipped", schedule.skipped())
            .put("reason", schedule.reason());
    schedule.next().ifPresent(time -> json.put("next", time.toString()));
    schedule.last().ifPresent(time -> json.put("last", time.toString()));
    schedule.lastTask().ifPresent(task -> json.put("lastTask", task));
    return json;
  }

  private static Response none(String queue, String name) {
    return Problem.of(404, "queue '" + queue + "' has no schedule '" + name + "'").response();
  }

  CompletionStage<Response> remove(Request request, String queue, String name) {
    return of(queue).remove(name).thenApply(isThere -> done(isThere, queue, name));
  }

  CompletionStage<Response> pause(Request request, String queue, String name) {
    return of(queue).pause(name).thenApply(isThere -> done(isThere, queue, name));
  }

  CompletionStage<Response> resume(Request request, String queue, String name) {
    return of(queue).resume(name).thenApply(isThere -> done(isThere, queue, name));
  }

  private static Response done(boolean isThere, String queue, String name) {
    return isThere ? Response.of(204) : none(queue, name);
  }
}
