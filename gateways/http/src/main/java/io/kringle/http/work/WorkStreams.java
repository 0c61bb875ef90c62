package io.kringle.http.work;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.ResourceRequest;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.model.WorkJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tracks the event streams of workers that are connected over HTTP. A worker receives service calls
 * or tasks as server-sent events, and posts each result in a separate request. It is registered for
 * as long as its stream is open.
 */
public final class WorkStreams {
  public static final String GAUGE = "kringle.http.work.streams";

  private static final Pattern NEED = Pattern.compile("\\s*([^=\\s]{1,64})\\s*=\\s*(.+)");

  /** By stream id, which is random so that one client cannot reply for another. */
  private final Map<String, Session> open = new ConcurrentHashMap<>();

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
   * @param name the service or queue, which the token of each reply must cover
   * @param retire stops dispatching to the worker; idempotent
   * @param checkResult throws {@link ProblemException} for a result that is malformed, or that its
   *     sender may not report
   */
  public record Session(
      String name,
      boolean isQueue,
      WorkDispatcher.Worker worker,
      int maxResultBytes,
      Runnable retire,
      BiConsumer<Grant, byte[]> checkResult) {
    /** Creates a session that accepts any result. */
    public Session(
        String name,
        boolean isQueue,
        WorkDispatcher.Worker worker,
        int maxResultBytes,
        Runnable retire) {
      this(name, isQueue, worker, maxResultBytes, retire, (sender, result) -> {});
    }
  }

  /** Registers a worker; throws {@link IllegalArgumentException} on a conflict. */
  public interface Registrar {
    Session register(Function<WorkDispatcher, WorkDispatcher.Worker> join, int concurrency);
  }

  private static WorkStreams of(Request request) {
    return request.context().frontend().shared(WorkStreams.class, WorkStreams::new);
  }

  /** Opens a stream with the parameters {@code concurrency} and {@code confirm}. */
  public static CompletionStage<Response> open(Request request, Registrar registrar) {
    boolean confirms = request.query().flag("confirm");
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
    String id = UUID.randomUUID().toString();
    WorkStreams streams = of(request);
    streams.open.put(id, session);
    slot.onShutdown(
        () -> {
          session.retire().run();
          events.end();
        });
    byte[] first = QueuedEvent.json("serving", new WorkJson.Serving("/v1/work/" + id));
    Runnable release =
        () -> {
          slot.release();
          streams.open.remove(id);
          session.retire().run();
          session.worker().disconnect();
        };
    return CompletableFuture.completedFuture(EventStream.response(request, first, events, release));
  }

  static Session find(Request request, String id) {
    Session session = of(request).open.get(id);
    if (session == null || request.caller().nameDenial(Role.WORK, session.name()).isPresent()) {
      throw new ProblemException(404, "no such stream is open: " + id);
    }
    return session;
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
