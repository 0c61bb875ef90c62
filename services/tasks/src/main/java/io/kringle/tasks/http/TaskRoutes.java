package io.kringle.tasks.http;

import static io.kringle.common.access.Role.PUBLISH;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.choice;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.Responses.json;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.okOr404;
import static io.kringle.http.route.Responses.problem;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.tasks.http.QueueRoutes.queue;

import io.kringle.EnqueuedTask;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.ResourceRequest;
import io.kringle.TaskContext;
import io.kringle.TaskFilter;
import io.kringle.TaskOptions;
import io.kringle.TaskRequest;
import io.kringle.TaskStatus;
import io.kringle.TaskWorker;
import io.kringle.common.RequestKey;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.IdempotencyKey;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.RequestJson;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.TaskParameters;
import io.kringle.http.server.Response;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.work.WorkDispatcher;
import io.kringle.http.work.WorkStreams;
import io.kringle.node.spi.ApiFailures;
import io.kringle.tasks.KeyedEnqueues;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The HTTP endpoints that enqueue, inspect and run tasks. */
public final class TaskRoutes implements RouteProvider {
  private static final Map<String, TaskFilter> FILTERS =
      Map.of("open", TaskFilter.OPEN, "ended", TaskFilter.ENDED, "dead", TaskFilter.DEAD);

  @Override
  public String tag() {
    return "tasks";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("listTasks", TaskPaths.TASKS, READ, "lists the tasks of a queue")
            .parameters(choice("kind", FILTERS.keySet()), text("after"), integer("limit"))
            .returns(TaskJson.TaskList.class)
            .to(TaskRoutes::list),
        post("enqueueTask", TaskPaths.TASKS, PUBLISH, "enqueues a [task](#tasks)")
            .parameters(TaskParameters.TASK)
            .statuses(200, 201, 413, 415)
            .messageHeaders(IdempotencyKey.HEADER)
            .accepts(Body.BYTES)
            .returns(Body.json(EnqueuedTask.class), 200, 201)
            .responseHeaders("Location")
            .to(TaskRoutes::enqueue),
        post("enqueueTasks", TaskPaths.BATCH, PUBLISH, "enqueues [many tasks](#tasks)")
            .parameters(TaskParameters.BATCH)
            .statuses(200, 413, 415)
            .messageHeaders(IdempotencyKey.HEADER)
            .accepts(TaskJson.Batch.class)
            .returns(TaskJson.Results.class)
            .to(TaskRoutes::enqueueAll),
        get("getTask", TaskPaths.TASK, READ, "returns the status of a task")
            .statuses(200, 404)
            .returns(TaskStatus.class)
            .to(TaskRoutes::find),
        delete("cancelTask", TaskPaths.TASK, PUBLISH, "cancels an unfinished task")
            .statuses(204, 404, 409)
            .to(TaskRoutes::cancel),
        post("retryTask", TaskPaths.RETRY, PUBLISH, "retries a dead task")
            .statuses(204, 404, 409)
            .to(TaskRoutes::retry),
        get("workOnTasks", TaskPaths.WORK, WORK, "[runs](#working-on-tasks) the tasks of a queue")
            .parameters(WorkStreams.parameters(text("needs")))
            .statuses(200, 409)
            .events(WorkStreams.GAUGE, WorkStreams.events("task", WorkJson.Attempt.class))
            .to(TaskRoutes::work));
  }

  private static CompletionStage<Response> enqueue(Request request, String name) {
    TaskOptions options = TaskParameters.options(request.query(), request.messageHeaders());
    return request
        .read(
            KringleQueue.MAX_TASK_BYTES,
            body ->
                IdempotencyKey.of(request, body)
                    .map(key ->
                        enqueueOnce(request, name, List.of(new TaskRequest<>(body, options)), key)
                            .get(0))
                    .orElseGet(() -> queue(request, name).enqueue(body, options)))
        .thenApply(task ->
            json(task.isNew() ? 201 : 200, task)
                .header("Location", request.path() + "/" + task.id()));
  }

  private static List<KringleFuture<EnqueuedTask>> enqueueOnce(
      Request request, String name, List<TaskRequest<byte[]>> tasks, RequestKey key) {
    return request.node().feature(KeyedEnqueues.class).enqueueAll(name, tasks, key);
  }

  /** Enqueues in order. Each task has its own result; see {@link KringleQueue#enqueueAll}. */
  private static CompletionStage<Response> enqueueAll(Request request, String name) {
    TaskOptions options = TaskParameters.options(request.query(), request.messageHeaders());
    return request.read(
        Request.MAX_BATCH_BYTES,
        body -> {
          List<TaskRequest<byte[]>> tasks =
              parse(RequestJson.parse(body, TaskJson.Batch.class).tasks(), options);
          // Each task gets a copy of the headers.
          long copies = (long) tasks.size() * options.headers().format().length();
          return request
              .context()
              .bodies()
              .expand(
                  request.caller(),
                  copies,
                  () -> enqueueParsed(request, name, tasks, IdempotencyKey.of(request, body)));
        });
  }

  private static CompletionStage<Response> enqueueParsed(
      Request request, String name, List<TaskRequest<byte[]>> tasks, Optional<RequestKey> key) {
    List<CompletableFuture<TaskJson.Result>> results =
        key
            .map(once -> enqueueOnce(request, name, tasks, once))
            .orElseGet(() -> queue(request, name).enqueueAll(tasks))
            .stream()
            .map(request::cancelOnDisconnect)
            .map(TaskRoutes::result)
            .toList();
    return ok(
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
            .thenApply(done -> results.stream().map(CompletableFuture::join).toList())
            .thenApply(TaskJson.Results::new));
  }

  private static List<TaskRequest<byte[]>> parse(
      List<TaskJson.NewTask> batch, TaskOptions options) {
    if (batch.size() > KringleQueue.MAX_BATCH_SIZE) {
      throw badRequest("a batch may have up to " + KringleQueue.MAX_BATCH_SIZE + " tasks");
    }
    List<TaskRequest<byte[]>> tasks = new ArrayList<>();
    for (TaskJson.NewTask task : batch) {
      String item = "tasks[" + tasks.size() + "]";
      byte[] body = RequestJson.bytes(item, task.value(), task.base64());
      try {
        tasks.add(new TaskRequest<>(body, task.unique().map(options::unique).orElse(options)));
      } catch (IllegalArgumentException e) {
        throw badRequest(item + ": " + e.getMessage());
      }
    }
    return tasks;
  }

  private static CompletableFuture<TaskJson.Result> result(CompletionStage<EnqueuedTask> enqueued) {
    return enqueued
        .toCompletableFuture()
        .handle((task, failure) -> {
          if (failure == null) {
            return new TaskJson.Result(
                task.isNew() ? 201 : 200,
                Optional.of(task.id()),
                Optional.empty(),
                Optional.empty());
          }
          ProblemJson problem = ProblemException.of(failure).json();
          return new TaskJson.Result(
              problem.status(),
              Optional.empty(),
              Optional.of(problem.type()),
              Optional.of(problem.detail()));
        });
  }

  private static CompletionStage<Response> list(Request request, String name) {
    Parameters query = request.query();
    TaskFilter filter =
        query.choice("kind", "open, ended or dead", FILTERS).orElse(TaskFilter.OPEN);
    int limit = query.count("limit", KringleQueue.MAX_PAGE_SIZE).orElse(KringleQueue.MAX_PAGE_SIZE);
    return ok(
        queue(request, name)
            .list(filter, query.text("after").orElse(""), limit)
            .thenApply(TaskJson.TaskList::new));
  }

  private static CompletionStage<Response> find(Request request, String name, String id) {
    return request.readingValue(() -> okOr404(queue(request, name).find(id), missing(name, id)));
  }

  private static CompletionStage<Response> cancel(Request request, String name, String id) {
    return queue(request, name)
        .cancel(id)
        .thenCompose(
            isDone -> changed(request, name, id, isDone, "a finished task cannot be cancelled"));
  }

  private static CompletionStage<Response> retry(Request request, String name, String id) {
    return conflicting(queue(request, name).retry(id))
        .thenCompose(
            isDone -> changed(request, name, id, isDone, "only a dead task can be retried"));
  }

  /** Responds with 204, or else looks up the task to choose between 409 and 404. */
  private static CompletionStage<Response> changed(
      Request request, String name, String id, boolean isDone, String rule) {
    if (isDone) {
      return CompletableFuture.completedFuture(Response.of(204));
    }
    return queue(request, name)
        .find(id)
        .thenApply(found ->
            found
                .map(task -> task.state().name().toLowerCase(Locale.ROOT))
                .map(state -> problem(409, "task " + id + " is " + state + ": " + rule))
                .orElseGet(() -> problem(404, missing(name, id))));
  }

  private static String missing(String name, String id) {
    return "queue '" + name + "' has no such task: " + id;
  }

  private static CompletionStage<Response> work(Request request, String name) {
    ResourceRequest[] needs = WorkStreams.needs(request.query());
    return WorkStreams.open(
        request,
        (join, concurrency) -> {
          WorkDispatcher dispatcher = new WorkDispatcher();
          WorkDispatcher.Worker worker = join.apply(dispatcher);
          TaskWorker registration =
              queue(request, name)
                  .needs(needs)
                  .workAsync((body, task) -> attempt(dispatcher, body, task), concurrency);
          WorkStreams.Session session =
              new WorkStreams.Session(
                  name,
                  true,
                  worker,
                  KringleQueue.MAX_RESULT_BYTES,
                  () -> {
                    registration.close();
                    dispatcher.retire(worker);
                  });
          var _ =
              registration
                  .ended()
                  .onLoop()
                  .whenComplete((none, failure) -> {
                    if (failure != null) {
                      session.retire(EndedJson.of(ApiFailures.of(failure)));
                    }
                  });
          return session;
        });
  }

  /**
   * Runs an attempt on an HTTP worker. The node cancels the result when the attempt ends, but the
   * result completes only when the worker's slot is free, so that the node starts no other task
   * until then.
   */
  private static CompletionStage<Optional<?>> attempt(
      WorkDispatcher dispatcher, byte[] body, TaskContext task) {
    Supplier<WorkJson.Attempt> json =
        () ->
            new WorkJson.Attempt(
                task.key(),
                task.attempt(),
                task.maxAttempts(),
                task.timeout().toMillis(),
                task.enqueued(),
                task.headers(),
                JsonBytes.of(body));
    WorkDispatcher.Result result =
        dispatcher.submit(
            number -> QueuedEvent.lazy(number, "task", json, body),
            TaskOptions.MAX_DURATION,
            TaskOptions.MAX_DURATION,
            task.timeout(),
            task::heartbeat);
    CompletableFuture<Optional<?>> outcome =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            result.cancel(mayInterrupt);
            return isCancelled();
          }
        };
    var _ =
        result
            .released()
            .thenCompose(released -> result)
            .whenComplete((output, failure) -> {
              if (failure == null) {
                outcome.complete(Optional.of(output).filter(bytes -> bytes.length > 0));
              } else {
                outcome.completeExceptionally(failure);
              }
            });
    return outcome;
  }
}
