package io.kringle.http.work;

import io.kringle.KringleException;
import io.kringle.http.model.Parameter;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Responses;
import io.kringle.http.route.RouteContext;
import io.kringle.http.server.Response;
import io.kringle.spi.GatewayLinks;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the event stream that a request is about, on whichever node it is open. The id of a stream
 * is that of its node and a random part, and only the token that has opened it may use it.
 * Thread-safe.
 */
public final class StreamRegistry {
  /** The parameter with which a client asks to be judged by its own heartbeats. */
  public static final Parameter HEARTBEATS = Parameter.flag("heartbeats");

  private static final Pattern ID = Pattern.compile("([0-9a-f]{40})-[0-9a-f-]{36}");

  private final GatewayLinks links;
  private final Map<String, OpenStream> open = new ConcurrentHashMap<>();
  private final Map<String, Shared> shared = new ConcurrentHashMap<>();
  private volatile boolean isStopping;

  private record Shared(String token, Consumer<byte[]> change) {}

  private StreamRegistry(GatewayLinks links) {
    this.links = links;
  }

  public static StreamRegistry of(RouteContext context) {
    return context
        .frontend()
        .shared(StreamRegistry.class, () -> new StreamRegistry(context.links()));
  }

  /** Rejects a worker that cannot be served, before its stream has taken anything. */
  public static void check(Request request) {
    request.query().flag(HEARTBEATS.name());
    if (of(request.context()).isStopping) {
      throw ProblemException.of(
          new KringleException(KringleException.Kind.CLOSED, "the node is stopping; use another"));
    }
  }

  /** Ends the stream of each worker once it has answered, and refuses new ones. */
  public void retireWorkers() {
    isStopping = true;
    open.values().forEach(OpenStream::retireWorker);
  }

  /** Adds the stream of a request, which hands out the work of a service, type, queue or topic. */
  public OpenStream add(Request request, String work, Assignee assignee) {
    String id = newId();
    OpenStream stream = new OpenStream(id, request, work, assignee, () -> open.remove(id));
    open.put(id, stream);
    return stream;
  }

  /** Returns an id by which any node finds this one. */
  public String newId() {
    return links.self() + "-" + UUID.randomUUID();
  }

  /** Adds a shared stream; {@code change} gets the body of each request about it. */
  public void addShared(String id, Request request, Consumer<byte[]> change) {
    shared.put(id, new Shared(request.caller().id(), change));
  }

  public void removeShared(String id) {
    shared.remove(id);
  }

  /** Passes the body of a request to a shared stream. */
  public CompletionStage<Response> change(Request request, String id, byte[] body) {
    return send(
        new StreamRequest(StreamRequest.Action.CHANGE, id, request.caller().id(), "", "", body));
  }

  CompletionStage<Response> send(StreamRequest request) {
    Matcher id = ID.matcher(request.stream());
    if (open.containsKey(request.stream()) || !id.matches() || id.group(1).equals(links.self())) {
      return CompletableFuture.completedFuture(handle(request));
    }
    return links
        .ask(id.group(1), request.encode())
        .thenApply(StreamRequest::decodeResponse)
        .exceptionally(thrown ->
            ProblemException.unwrap(thrown) instanceof KringleException failure
                    && failure.kind() == KringleException.Kind.NOT_FOUND
                ? unknown().response()
                : Responses.failure(thrown));
  }

  private Response handle(StreamRequest request) {
    Shared carrier = shared.get(request.stream());
    if (carrier != null
        && request.action() == StreamRequest.Action.CHANGE
        && carrier.token().equals(request.token())) {
      carrier.change().accept(request.body());
      return Response.of(204);
    }
    OpenStream stream = open.get(request.stream());
    if (stream == null || !stream.belongsTo(request.token())) {
      throw unknown();
    }
    return stream.handle(request);
  }

  private static ProblemException unknown() {
    return ProblemException.named(
        404,
        "unknown-stream",
        "no such stream is open for this token; its work goes to other streams, so open a new one");
  }

  /** Handles a request that another node has passed on. A result may be too large for the loop. */
  public CompletionStage<byte[]> receive(byte[] request) {
    return CompletableFuture.supplyAsync(
            () -> handle(StreamRequest.decode(request)), ForkJoinPool.commonPool())
        .exceptionally(Responses::failure)
        .thenApply(StreamRequest::encode);
  }

  /** See {@link GatewayLinks.Gateway#stalledPrograms}. */
  public List<String> stalledPrograms() {
    return open.values().stream()
        .flatMap(stream -> stream.stall().stream())
        .distinct()
        .sorted()
        .toList();
  }
}
