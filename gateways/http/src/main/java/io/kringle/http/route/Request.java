package io.kringle.http.route;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.RingClient;
import io.kringle.common.HeapShares;
import io.kringle.common.Ranges;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.http.server.RequestBody;
import io.kringle.http.server.Response;
import io.kringle.spi.GatewaySettings;
import io.micrometer.observation.Observation;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An HTTP request with its decoded path and query.
 *
 * @param http the request line and the headers
 * @param thread the thread of the client's connection
 * @param from the remote address, which may be that of a proxy
 * @param caller the permissions of the caller
 * @param span the parent of the operations that the handler starts
 */
public record Request(
    RouteContext context,
    HttpRequest http,
    RequestBody body,
    Executor thread,
    InetAddress from,
    RequestPath path,
    Parameters query,
    Grant caller,
    Observation span) {
  /** The maximum size of a batch request, and of the values in its response. */
  public static final int MAX_BATCH_BYTES = 16 << 20;

  /** With its prefix, the name of a program fits that of a client. */
  private static final int MAX_PROGRAM_NAME = 59;

  /** Decodes an unauthenticated request; rejects a malformed path or query with 400. */
  public static Request of(
      RouteContext context, HttpRequest http, RequestBody body, Executor thread, InetAddress from) {
    RequestPath path = RequestPath.parse(http.uri());
    Parameters query = Parameters.parse(http.uri());
    return new Request(
        context, http, body, thread, from, path, query, Grant.NOTHING, Observation.NOOP);
  }

  /**
   * Moves the parameter {@code key} into an empty {@code {key...}}, before anything reads the path.
   * A proxy may change or reject a path with a key such as {@code a/../b}, but leaves a query
   * alone.
   */
  public Request withKeyInPath(Route route) {
    Optional<String> key = query.text("key");
    if (key.isEmpty() || !route.path().hasEmptyRest(path)) {
      return this;
    }
    RequestPath whole = RequestPath.parse(path + PercentEncoding.encode(key.get()));
    return new Request(
        context, http, body, thread, from, whole, query.without("key"), caller, span);
  }

  public Request withCaller(Grant grant) {
    return new Request(context, http, body, thread, from, path, query, grant, span);
  }

  public Request within(Observation parent) {
    return new Request(context, http, body, thread, from, path, query, caller, parent);
  }

  /** Returns the headers for the message that this request sends; see {@link MessageHeaders}. */
  public Headers messageHeaders() {
    return MessageHeaders.read(http.headers());
  }

  /** Returns the valid parts of the request's trace context. */
  public Headers traceContext() {
    return Headers.NONE.withTraceContext(MessageHeaders.traceContext(http.headers()));
  }

  public Kringle node() {
    return context.frontend().node();
  }

  public GatewaySettings settings() {
    return context.settings().gateway();
  }

  /** Returns the first value of a header. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(http.headers().get(name));
  }

  /**
   * Describes the caller by the header {@code Kringle-Program: NAME/VERSION}, or else by its
   * address. Like a client's own description, it is not authenticated, and a malformed part is
   * dropped.
   */
  public RingClient program() {
    String address = from.getHostAddress();
    String[] parts = header("Kringle-Program").orElse(address).split("/", 2);
    return new RingClient(
        address,
        "http:" + Ranges.cut(parts[0], MAX_PROGRAM_NAME).replaceAll("[^\\w.=:-]", "_"),
        parts.length > 1 ? parts[1] : "",
        Optional.of(caller)
            .filter(grant -> !grant.equals(Grant.OPEN))
            .map(grant -> new RingClient.Credential(grant.id(), grant.name())));
  }

  /** Returns the parameter {@code timeout}; the default is the anycast timeout of the gateway. */
  public Duration timeout() {
    Optional<Duration> timeout = query.duration("timeout");
    if (timeout
        .filter(given -> given.isZero() || given.compareTo(context.maxTimeout()) > 0)
        .isPresent()) {
      throw badRequest(
          "timeout must be positive and at most %dms; kringle.http-gateway.timeout raises the limit"
              .formatted(context.maxTimeout().toMillis()));
    }
    return timeout.orElse(settings().timeout());
  }

  /**
   * Returns the parameter {@code prefix} of a listing, whose names the caller must be permitted to
   * monitor.
   */
  public String listedPrefix() {
    String prefix = query.text("prefix").orElse("");
    ProblemException.forbidIf(
        caller
            .nameDenial(Role.MONITOR, prefix)
            .map(denial -> denial + "; list a permitted prefix"));
    return prefix;
  }

  /** Reads a body that is at most as large as a value of the store. */
  public <T> CompletionStage<T> read(Function<byte[], CompletionStage<T>> handler) {
    return read(context.settings().maxValueBytes(), handler);
  }

  /** Reads the body, as {@link BodyReader#read} does; rejects a compressed body with 415. */
  public <T> CompletionStage<T> read(int maxBytes, Function<byte[], CompletionStage<T>> handler) {
    requireUncompressed();
    return context
        .bodies()
        .read(caller, body, maxBytes, bytes -> whileConnected(() -> handler.apply(bytes)));
  }

  /** Reads a JSON body into a record, as {@link RequestJson#parse} does. */
  public <B, T> CompletionStage<T> readJson(
      Class<B> type, Function<B, CompletionStage<T>> handler) {
    return read(bytes -> handler.apply(RequestJson.parse(bytes, type)));
  }

  /** Rejects a compressed body with 415. */
  public void requireUncompressed() {
    if (!header("Content-Encoding").orElse("identity").equals("identity")) {
      throw new ProblemException(
          415, "Content-Encoding is not supported: bodies are stored as sent");
    }
  }

  /**
   * Continues a stage on the connection's thread, to keep response encoding off the node's loop.
   */
  public <T> CompletionStage<T> after(CompletionStage<T> stage) {
    return stage.whenCompleteAsync((done, failure) -> {}, thread);
  }

  /**
   * Runs an operation unless the client has disconnected, and cancels the call of the Java API that
   * it waits for if the client disconnects later. The gateway, {@link #read} and {@link #inWindow}
   * do this for each handler; a handler needs it only after another wait of its own.
   *
   * @return the result, which still is the true outcome: a client that has only half-closed its
   *     connection reads that
   * @throws ProblemException 503 if the client has disconnected
   */
  public <T> CompletionStage<T> whileConnected(Supplier<CompletionStage<T>> operation) {
    if (body.disconnected().toCompletableFuture().isDone()) {
      throw new ProblemException(503, "the request was cancelled, and had no effect");
    }
    return cancelOnDisconnect(span.isNoop() ? operation.get() : inScope(operation));
  }

  /** Unlike {@link Observation#scoped}, it records no exception, whose text may quote a key. */
  private <T> T inScope(Supplier<T> operation) {
    Observation.Scope scope = span.openScope();
    try (scope) {
      return operation.get();
    }
  }

  /** As {@link #whileConnected}, for one of several calls that a handler has made together. */
  public <T> CompletionStage<T> cancelOnDisconnect(CompletionStage<T> result) {
    var _ =
        body.disconnected()
            .thenRun(
                () -> result.thenApply(Function.<T>identity()).toCompletableFuture().cancel(false));
    return result;
  }

  /** Calls a handler once the window has room for it; see {@link ReadWindow#run}. */
  public CompletionStage<Response> inWindow(
      ReadWindow window, long weight, Supplier<CompletionStage<Response>> handler) {
    return window.run(caller, weight, thread, () -> whileConnected(handler));
  }

  /**
   * Runs an operation whose use of the ring's shared limits is charged to the caller's token. The
   * gateway does this itself for each route that changes a resource with the scope {@code NAME},
   * {@code KEY} or {@code TOPIC}.
   *
   * @param resource as in the path of its routes, such as {@code queues/mail}
   */
  public <T> CompletionStage<T> charging(String resource, Supplier<CompletionStage<T>> operation) {
    return callers().run(caller, resource, operation);
  }

  /** As {@link #charging}, for an operation that writes records. */
  public <T> CompletionStage<T> chargingKeys(
      Stream<String> keys, Supplier<CompletionStage<T>> operation) {
    return callers().run(caller, keys.map(GatewayCallers::record).toList(), operation);
  }

  private GatewayCallers callers() {
    return context.frontend().shared(GatewayCallers.class, GatewayCallers::new);
  }

  /** Calls a handler that reads one stored value, once there is memory for the largest value. */
  public CompletionStage<Response> readingValue(Supplier<CompletionStage<Response>> handler) {
    ReadWindow window = context.frontend().shared(ValueReads.class, ValueReads::new).window;
    return inWindow(window, context.settings().maxValueBytes(), handler);
  }

  private static final class ValueReads {
    final ReadWindow window =
        new ReadWindow(HeapShares.HTTP_VALUE_READS.bytes(), Optional.of(Duration.ofSeconds(1)));
  }
}
