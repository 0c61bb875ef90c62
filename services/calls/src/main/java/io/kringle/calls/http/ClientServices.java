package io.kringle.calls.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.CallContext;
import io.kringle.KringleService;
import io.kringle.Registration;
import io.kringle.ResourceRequest;
import io.kringle.UnfinishedException;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.work.HostedNameShares;
import io.kringle.http.work.WorkDispatcher;
import io.kringle.http.work.WorkStreams;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tracks the services whose handlers are HTTP clients of this node. Several clients may provide the
 * same service. Thread-safe.
 */
final class ClientServices {
  /** Bounds calls that continue after their caller has given up. */
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  /** By service name. Guarded by this. */
  private final Map<String, Served> served = new HashMap<>();

  private record Served(WorkDispatcher dispatcher, Options options, Registration registration) {}

  /** The options of {@link KringleService}, on which all clients of a service must agree. */
  private record Options(
      Optional<Duration> deduplicate,
      boolean isIdempotent,
      List<ResourceRequest> needs,
      boolean isAnywhere) {
    Options {
      if (isIdempotent && deduplicate.isEmpty()) {
        throw badRequest("the parameter 'idempotent' requires 'deduplicate'");
      }
      if (isAnywhere && needs.isEmpty()) {
        throw badRequest("the parameter 'anywhere' requires 'needs'");
      }
    }

    KringleService<byte[], byte[]> applyTo(KringleService<byte[], byte[]> plain) {
      KringleService<byte[], byte[]> service =
          deduplicate
              .map(plain::deduplicated)
              .orElse(plain)
              .needs(needs.toArray(ResourceRequest[]::new));
      service = isIdempotent ? service.idempotent() : service;
      return isAnywhere ? service.anywhere() : service;
    }
  }

  private ClientServices() {}

  static CompletionStage<Response> open(Request request, String name) {
    Parameters query = request.query();
    Options options =
        new Options(
            query.duration(
                "deduplicate",
                KringleService.MIN_DEDUPLICATION_WINDOW,
                KringleService.MAX_DEDUPLICATION_WINDOW),
            query.flag("idempotent"),
            List.of(WorkStreams.needs(query)),
            query.flag("anywhere"));
    ClientServices all =
        request.context().frontend().shared(ClientServices.class, ClientServices::new);
    return WorkStreams.open(
        request,
        (join, concurrency) -> {
          WorkDispatcher.Worker worker = all.add(request, name, options, join);
          return new WorkStreams.Session(
              name,
              false,
              worker,
              request.context().settings().maxValueBytes(),
              () -> all.remove(name, worker));
        });
  }

  private synchronized WorkDispatcher.Worker add(
      Request request,
      String name,
      Options options,
      Function<WorkDispatcher, WorkDispatcher.Worker> join) {
    Served existing = served.get(name);
    if (existing != null && !existing.options().equals(options)) {
      throw new IllegalArgumentException(
          "another client serves '"
              + name
              + "' on this node with different options: deduplicate, idempotent, needs and anywhere"
              + " must match");
    }
    WorkDispatcher dispatcher = existing == null ? new WorkDispatcher() : existing.dispatcher();
    WorkDispatcher.Worker worker = join.apply(dispatcher);
    if (existing == null) {
      KringleService<byte[], byte[]> service =
          options.applyTo(request.node().services().onLoop().service(name));
      Registration registration =
          HostedNameShares.register(
              request,
              () -> service.handleAsync((body, call) -> submit(dispatcher, options, body, call)));
      served.put(name, new Served(dispatcher, options, registration));
    }
    return worker;
  }

  /** The registration ends first, so that the waiting calls go to another host. */
  private synchronized void remove(String name, WorkDispatcher.Worker worker) {
    Served service = served.get(name);
    if (service != null) {
      if (service.dispatcher().isLast(worker)) {
        served.remove(name);
        service.registration().close();
      }
      service.dispatcher().retire(worker);
    }
  }

  /** A deduplicated call continues after its caller has given up, since the caller may retry. */
  private static CompletionStage<byte[]> submit(
      WorkDispatcher dispatcher, Options options, byte[] body, CallContext call) {
    Duration timeout = call.timeLeft();
    long deadline = System.nanoTime() + timeout.toNanos();
    Supplier<WorkJson.Call> json =
        () -> {
          long left = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
          return new WorkJson.Call(
              call.key(), call.id(), call.caller(), left, call.headers(), JsonBytes.of(body));
        };
    WorkDispatcher.Result result =
        dispatcher.submit(
            number -> QueuedEvent.lazy(number, "request", json, body),
            timeout,
            options.deduplicate().isPresent() ? timeout.plus(MAX_TIMEOUT) : timeout);
    if (options.deduplicate().isEmpty()) {
      var _ =
          call.cancelled()
              .thenRun(() ->
                  result.completeExceptionally(
                      UnfinishedException.lost("the caller has cancelled the call")));
    }
    return result;
  }
}
