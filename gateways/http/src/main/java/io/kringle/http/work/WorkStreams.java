package io.kringle.http.work;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.NonRetryableException;
import io.kringle.ResourceRequest;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.Parameter;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.spi.ClientFailureException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Opens the event streams of workers that are connected over HTTP. A worker receives service calls
 * or tasks as server-sent events, and posts each result in a separate request. It is registered for
 * as long as its stream is open.
 */
public final class WorkStreams {
  public static final String GAUGE = "kringle.http.work.streams";

  private static final Pattern NEED = Pattern.compile("\\s*([^=\\s]{1,64})\\s*=\\s*(.+)");

  private WorkStreams() {}

  /** Returns the event types of a worker's stream, whose items have the given type and data. */
  public static Map<String, Body> events(String type, Class<? extends Record> data) {
    return Map.of(
        "serving",
        Body.json(WorkJson.Serving.class),
        type,
        Body.json(data),
        "over",
        Body.json(WorkJson.Over.class));
  }

  /**
   * A registered worker.
   *
   * @param name the service, type of entity or queue
   * @param unregister stops dispatching to the worker; idempotent
   * @param checkResult throws {@link ProblemException} for a result that is malformed, or that the
   *     worker's token does not permit
   */
  public record Session(
      String name,
      boolean isQueue,
      WorkDispatcher.Worker worker,
      int maxResultBytes,
      Runnable unregister,
      Consumer<byte[]> checkResult)
      implements Assignee {
    /** Creates a session that accepts any result. */
    public Session(
        String name,
        boolean isQueue,
        WorkDispatcher.Worker worker,
        int maxResultBytes,
        Runnable unregister) {
      this(name, isQueue, worker, maxResultBytes, unregister, result -> {});
    }

    @Override
    public void check(ItemReport report) {
      ItemReport.refuseIf(report.isFinal() && !isQueue, "no-retry", "messages and tasks");
      ItemReport.refuseIf(report.retryAfter().isPresent() && !isQueue, "retry-after", "tasks");
      ItemReport.refuseIf(report.error().isPresent() && isQueue, "error", "calls and commands");
      ItemReport.refuseIf(report.isCumulative(), "upto", "messages");
    }

    /** A rejected result also fails its item, whose caller would otherwise wait in vain. */
    @Override
    public boolean apply(ItemReport report) {
      if (report.isReturned() && worker.handOver(report.number())) {
        return true;
      }
      Optional<RuntimeException> failure = report.failure();
      if (failure.isPresent()) {
        return worker.fail(report.number(), failure.get());
      }
      try {
        checkResult.accept(report.body());
      } catch (ProblemException rejected) {
        String reason = "its result was rejected: " + rejected.getMessage();
        worker.fail(report.number(), new ClientFailureException(reason));
        throw rejected;
      }
      return worker.complete(report.number(), report.body());
    }

    @Override
    public void tooLarge(long number) {
      String reason = "its result exceeds the maximum of " + maxResultBytes + " bytes";
      // Another attempt of a task would repeat its effects, and most likely return the same.
      worker.fail(
          number, isQueue ? new NonRetryableException(reason) : new ClientFailureException(reason));
    }

    @Override
    public boolean heartbeat(long number) {
      return worker.heartbeat(number);
    }

    @Override
    public void retire(EndedJson reason) {
      worker.endWith(reason);
      unregister.run();
    }

    @Override
    public void disconnect() {
      unregister.run();
      worker.disconnect();
    }

    @Override
    public boolean isStalled() {
      return worker.isAvoided();
    }
  }

  /** Registers a worker; throws {@link IllegalArgumentException} on a conflict. */
  public interface Registrar {
    Session register(Function<WorkDispatcher, WorkDispatcher.Worker> join, int concurrency);
  }

  /** Returns the parameters of a worker's stream. */
  public static List<Parameter> parameters(Parameter... ofKind) {
    return Stream.concat(
            Stream.of(
                Parameter.integer("concurrency"),
                Parameter.flag("confirm"),
                StreamRegistry.HEARTBEATS),
            Stream.of(ofKind))
        .toList();
  }

  /** Opens a stream with its {@link #parameters}. */
  public static CompletionStage<Response> open(Request request, Registrar registrar) {
    boolean confirms = request.query().flag("confirm");
    StreamRegistry.check(request);
    int concurrency =
        request.query().count("concurrency", request.settings().eventBuffer()).orElse(1);
    StreamSlots.Slot slot = request.context().slots().take(request.caller(), GAUGE);
    EventQueue events = new EventQueue(WorkDispatcher.maxEvents(concurrency));
    Session session;
    try {
      session =
          registrar.register(
              dispatcher -> dispatcher.add(events, concurrency, confirms), concurrency);
    } catch (IllegalArgumentException conflict) {
      slot.release();
      throw new ProblemException(409, String.valueOf(conflict.getMessage()));
    } catch (ProblemException refused) {
      slot.release();
      throw refused;
    }
    OpenStream stream = StreamRegistry.of(request.context()).add(request, session.name(), session);
    byte[] first = QueuedEvent.json("serving", new WorkJson.Serving(stream.path()));
    return CompletableFuture.completedFuture(stream.respond(first, events, slot));
  }

  /** Parses the parameter {@code needs}: the resources that each call or task takes. */
  public static ResourceRequest[] needs(Parameters query) {
    return query.text("needs").stream()
        .flatMap(all -> Stream.of(all.split(",", -1)))
        .map(WorkStreams::need)
        .toArray(ResourceRequest[]::new);
  }

  private static ResourceRequest need(String text) {
    String problem =
        "the parameter 'needs' must list positive amounts of resources, such as"
            + " cpu=0.5,memory=64MB, was '"
            + text
            + "'";
    Matcher need = NEED.matcher(text);
    if (!need.matches()) {
      throw badRequest(problem);
    }
    try {
      return need.group(1).equals("memory")
          ? ResourceRequest.memory(need.group(2))
          : ResourceRequest.of(need.group(1), Double.parseDouble(need.group(2)));
    } catch (IllegalArgumentException e) {
      throw badRequest(problem);
    }
  }
}
