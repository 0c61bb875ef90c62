package io.kringle.http.work;

import static io.kringle.common.access.Role.WORK;
import static io.kringle.http.model.Parameter.duration;
import static io.kringle.http.model.Parameter.flag;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.validated;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.post;

import io.kringle.NonRetryableException;
import io.kringle.RetryAfterException;
import io.kringle.ServiceException;
import io.kringle.TaskOptions;
import io.kringle.UnfinishedException;
import io.kringle.common.access.Grant;
import io.kringle.http.model.Utf8;
import io.kringle.http.route.Body;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import io.kringle.http.server.Response;
import io.kringle.spi.ClientFailureException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** The HTTP endpoints by which a remote worker posts results and closes its event stream. */
public final class WorkRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "work";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        post(
                "reportResult",
                "/v1/work/{stream}/{number}",
                WORK,
                "reports the result of a call or task")
            .scope(Scope.HANDLER)
            .parameters(
                flag("failed"),
                flag("no-retry"),
                duration("retry-after"),
                text("error"),
                flag("returned"))
            .statuses(204, 404, 413, 415)
            .variables(integer("number"))
            .accepts(Body.BYTES)
            .to(WorkRoutes::reply),
        post(
                "sendHeartbeat",
                "/v1/work/{stream}/{number}/heartbeat",
                WORK,
                "[restarts the timeout](#working-on-tasks) of a task")
            .scope(Scope.HANDLER)
            .statuses(204, 404)
            .variables(integer("number"))
            .to(WorkRoutes::heartbeat),
        delete(
                "closeWorker",
                "/v1/work/{stream}",
                WORK,
                "[closes](#serving) a worker's event stream gracefully")
            .scope(Scope.HANDLER)
            .statuses(204, 404)
            .to(WorkRoutes::retire));
  }

  private static CompletionStage<Response> reply(Request request, String stream, String item) {
    long number = Parameters.number("the item number", item, 1);

    boolean isReturned = request.query().flag("returned");
    WorkStreams.Session session = WorkStreams.find(request, stream);
    Optional<Function<byte[], RuntimeException>> failure = failure(request.query(), session);
    WorkDispatcher.Worker worker = session.worker();
    Predicate<byte[]> report =
        body -> {
          if (failure.isPresent()) {
            return worker.fail(number, failure.get().apply(body));
          } else if (isReturned) {
            // The worker gets no more items, or it would receive this one again forever.
            session.retire().run();
            String reason = "the worker connected over HTTP declined the call or task";
            return worker.fail(number, UnfinishedException.notStarted(reason));
          }
          return complete(session, number, request.caller(), body);
        };
    boolean isError = request.query().text("error").isPresent();
    int maxBytes = isError ? ServiceException.MAX_BODY_BYTES : session.maxResultBytes();
    return noContentOr404(
        request.read(maxBytes, body -> CompletableFuture.completedFuture(report.test(body))),
        "no caller is waiting any more for the result of the call or task with number " + number);
  }

  /** A rejected result also fails its item, whose caller would otherwise wait in vain. */
  private static boolean complete(
      WorkStreams.Session session, long number, Grant sender, byte[] result) {
    try {
      session.checkResult().accept(sender, result);
    } catch (ProblemException rejected) {
      String reason = "its result was rejected: " + rejected.getMessage();
      session.worker().fail(number, new ClientFailureException(reason));
      throw rejected;
    }
    return session.worker().complete(number, result);
  }

  /** Returns how the body becomes an exception; empty if the request reports no failure. */
  private static Optional<Function<byte[], RuntimeException>> failure(
      Parameters query, WorkStreams.Session session) {
    boolean isFailed = query.flag("failed");
    boolean isFinal = query.flag("no-retry");
    Optional<Duration> delay =
        query.duration("retry-after", Duration.ZERO, TaskOptions.MAX_DURATION);
    Optional<String> code = query.text("error");
    if ((isFinal || delay.isPresent()) && !(isFailed && session.isQueue())) {
      throw badRequest(
          "the parameters 'no-retry' and 'retry-after' apply to tasks only, and require the"
              + " parameter 'failed'");
    }
    if (isFinal && delay.isPresent()) {
      throw badRequest("specify no-retry or retry-after, but not both");
    }
    if (code.isPresent() && (session.isQueue() || isFailed || query.flag("returned"))) {
      throw badRequest(
          "the parameter 'error' applies to calls and commands only, and cannot be combined with"
              + " 'failed' or 'returned'");
    }
    if (code.isPresent()) {
      return Optional.of(body -> validated(() -> new ServiceException(code.get(), body)));
    } else if (isFinal) {
      return Optional.of(body -> new NonRetryableException(reason(body)));
    } else if (delay.isPresent()) {
      return Optional.of(body -> new RetryAfterException(reason(body), delay.get()));
    }
    return isFailed
        ? Optional.of(body -> new ClientFailureException(reason(body)))
        : Optional.empty();
  }

  private static String reason(byte[] body) {
    return Utf8.decode(body).orElse("the worker connected over HTTP reported a failure");
  }

  private static CompletionStage<Response> heartbeat(Request request, String stream, String item) {
    long number = Parameters.number("the item number", item, 1);
    boolean isCurrent = WorkStreams.find(request, stream).worker().heartbeat(number);
    return noContentOr404(
        CompletableFuture.completedFuture(isCurrent),
        "task " + number + " is no longer assigned to this worker: stop working on it");
  }

  private static CompletionStage<Response> retire(Request request, String stream) {
    WorkStreams.find(request, stream).retire().run();
    return CompletableFuture.completedFuture(Response.of(204));
  }
}
