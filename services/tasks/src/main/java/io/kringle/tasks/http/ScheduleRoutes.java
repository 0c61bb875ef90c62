package io.kringle.tasks.http;

import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.okOr404;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.KringleQueue;
import io.kringle.KringleSchedules;
import io.kringle.QueueStatus;
import io.kringle.Schedule;
import io.kringle.ScheduleStatus;
import io.kringle.TaskOptions;
import io.kringle.http.route.Body;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteBuilder;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.route.TaskParameters;
import io.kringle.http.server.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The HTTP endpoints for schedules, which enqueue tasks at given times. */
public final class ScheduleRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "schedules";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get(
                "listAllSchedules",
                TaskPaths.ALL_SCHEDULES,
                MONITOR,
                "lists the [schedules](#schedules) of all queues")
            .scope(Scope.HANDLER)
            .returns(TaskJson.ScheduleList.class)
            .to(ScheduleRoutes::listAll),
        get(
                "listSchedules",
                TaskPaths.SCHEDULES,
                READ,
                "lists the [schedules](#schedules) of a queue")
            .returns(TaskJson.ScheduleList.class)
            .to((request, queue) -> list(request, List.of(queue))),
        put(
                "putSchedule",
                TaskPaths.SCHEDULE,
                PUBLISH,
                "creates or replaces a schedule; the body is the task")
            .parameters(TaskParameters.SCHEDULE)
            .statuses(200, 413, 415)
            .messageHeaders()
            .accepts(Body.BYTES)
            .returns(ScheduleStatus.class)
            .to(ScheduleRoutes::save),
        get("getSchedule", TaskPaths.SCHEDULE, READ, "returns the status of a schedule")
            .statuses(200, 404)
            .returns(ScheduleStatus.class)
            .to((request, queue, name) ->
                okOr404(of(request, queue).find(name), missing(queue, name))),
        change(
            delete("deleteSchedule", TaskPaths.SCHEDULE, PUBLISH, "deletes a schedule"),
            KringleSchedules::remove),
        change(
            put("pauseSchedule", TaskPaths.SCHEDULE_PAUSE, PUBLISH, "pauses a schedule"),
            KringleSchedules::pause),
        change(
            delete("resumeSchedule", TaskPaths.SCHEDULE_PAUSE, PUBLISH, "resumes a schedule"),
            KringleSchedules::resume));
  }

  private static Route change(
      RouteBuilder route,
      BiFunction<KringleSchedules<byte[]>, String, CompletionStage<Boolean>> change) {
    return route
        .statuses(204, 404)
        .to((request, queue, name) ->
            noContentOr404(change.apply(of(request, queue), name), missing(queue, name)));
  }

  private static KringleSchedules<byte[]> of(Request request, String queue) {
    return QueueRoutes.queue(request, queue).schedules();
  }

  private static String missing(String queue, String name) {
    return "queue '" + queue + "' has no schedule '" + name + "'";
  }

  private static CompletionStage<Response> save(Request request, String queue, String name) {
    Schedule schedule = schedule(request.query());
    TaskOptions options = TaskParameters.options(request.query(), request.messageHeaders());
    return ok(
        request.read(
            KringleQueue.MAX_TASK_BYTES,
            body -> of(request, queue).put(name, schedule, body, options)));
  }

  private static Schedule schedule(Parameters query) {
    String zone = query.text("zone").orElse("UTC");
    List<Schedule> given =
        Stream.of(
                query.text("cron").map(line -> Schedule.cron(line, zone)),
                query.text("every").map(Schedule::every),
                query.instant("once").map(Schedule::once))
            .flatMap(Optional::stream)
            .toList();
    if (given.size() != 1) {
      throw badRequest("specify exactly one of cron, every and once");
    }
    if (query.text("zone").isPresent() && query.text("cron").isEmpty()) {
      throw badRequest("the parameter 'zone' requires 'cron'");
    }
    int missed = query.count("missed").orElse(given.get(0).missed());
    return validated(() -> new Schedule(given.get(0).times(), missed, query.flag("overlaps")));
  }

  private static CompletionStage<Response> listAll(Request request) {
    return QueueRoutes.visibleQueues(request)
        .thenCompose(queues -> list(request, queues.stream().map(QueueStatus::name).toList()));
  }

  /** Queries the queues one at a time, as there may be thousands. */
  private static CompletionStage<Response> list(Request request, List<String> queues) {
    List<TaskJson.QueueSchedule> all = new ArrayList<>();
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (String queue : queues) {
      done =
          done.thenCompose(previous -> request.whileConnected(of(request, queue)::list))
              .thenAccept(
                  found -> found.forEach(each -> all.add(new TaskJson.QueueSchedule(each, queue))));
    }
    return ok(done.thenApply(last -> new TaskJson.ScheduleList(all)));
  }
}
