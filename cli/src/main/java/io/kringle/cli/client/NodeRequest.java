package io.kringle.cli.client;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.TokenJson;
import io.kringle.http.route.PercentEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Builds and sends one HTTP request to a node. The blocking methods throw a {@link CommandFailure}
 * if the node is unreachable or the thread is interrupted.
 */
public final class NodeRequest {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** Four times the default interval between the heartbeats of an event stream. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** A node sends no heartbeats while it waits for the next piece of a blob. */
  private static final Duration DOWNLOAD_IDLE_TIMEOUT = Duration.ofMinutes(5);

  private final NodeClient client;
  private final String method;
  private final String path;
  private final StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
  private final HttpRequest.Builder builder = HttpRequest.newBuilder();
  private HttpRequest.BodyPublisher body = BodyPublishers.noBody();
  private boolean isStreamed;
  private Optional<Duration> timeout = Optional.of(TIMEOUT);

  /** The node of the latest attempt. */
  private volatile URI base;

  NodeRequest(NodeClient client, String method, String path) {
    this.client = client;
    this.base = client.base();
    this.method = method;
    this.path = path;
  }

  public URI node() {
    return base;
  }

  /** Adds a query parameter. A duration is sent in milliseconds. */
  public NodeRequest param(String name, Object value) {
    String text = value instanceof Duration time ? time.toMillis() + "ms" : value.toString();
    query.add(name + "=" + PercentEncoding.encode(text));
    return this;
  }

  public NodeRequest param(String name, Optional<?> value) {
    return value.isPresent() ? param(name, value.get()) : this;
  }

  public NodeRequest flag(String name, boolean isSet) {
    return isSet ? param(name, true) : this;
  }

  public NodeRequest header(String name, Optional<String> value) {
    value.ifPresent(text -> builder.header(name, text));
    return this;
  }

  /** Makes the request conditional on the version of a record (RFC 9110, section 13.1.1). */
  public NodeRequest ifVersion(Optional<Long> version) {
    version.ifPresent(number -> ArgumentChecks.atLeast(0, "--if-version", number));
    return header("If-Match", version.map(number -> "\"" + number + "\""));
  }

  /** Sets the idempotency key, which must be ASCII: the HTTP client would alter other text. */
  public NodeRequest idempotencyKey(Optional<String> key) {
    key.ifPresent(
        text -> ArgumentChecks.matches("[ -~]+", "--idempotency-key", "printable ASCII", text));
    return header("Idempotency-Key", key);
  }

  public NodeRequest body(byte[] bytes) {
    body = BodyPublishers.ofByteArray(bytes);
    return this;
  }

  public NodeRequest body(String text) {
    return body(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Streams the body. If the stream throws a {@link CommandFailure}, the request is aborted and
   * fails with it.
   *
   * @param length in bytes, or zero if unknown
   */
  public NodeRequest body(InputStream content, long length) {
    HttpRequest.BodyPublisher chunks = BodyPublishers.ofInputStream(() -> content);
    isStreamed = true;
    body = length == 0 ? chunks : BodyPublishers.fromPublisher(chunks, length);
    return header("Content-Type", Optional.of("application/octet-stream"));
  }

  public NodeRequest json(Object document) {
    return header("Content-Type", Optional.of("application/json")).body(HttpJson.write(document));
  }

  /** Sets the parameter {@code timeout}, and waits that much longer for the response. */
  public NodeRequest serverTimeout(Duration time) {
    return waitLonger(time).param("timeout", time);
  }

  /** Waits longer than usual for the response. */
  public NodeRequest waitLonger(Duration time) {
    timeout = Optional.of(TIMEOUT.plus(time));
    return this;
  }

  /** Waits this long for the response, instead of 15 seconds. */
  public NodeRequest timeout(Duration time) {
    timeout = Optional.of(time);
    return this;
  }

  /** Removes the timeout, for a request whose duration depends on the amount of data. */
  public NodeRequest noTimeout() {
    timeout = Optional.empty();
    return this;
  }

  /** Sends the request; throws a {@link CommandFailure} unless the status is 2xx. */
  public NodeResponse send() {
    return exchange().requireSuccess();
  }

  public <T> T read(Class<T> type) {
    return send().as(type);
  }

  /** Sends the request and returns the response, whatever its status. */
  public NodeResponse exchange() {
    try {
      return exchangeAsync().get();
    } catch (ExecutionException e) {
      throw unreachable(e.getCause() == null ? e : e.getCause());
    } catch (InterruptedException e) {
      throw CommandFailure.interrupted();
    }
  }

  /** Like {@link #exchange}, but does not block. */
  public CompletableFuture<NodeResponse> exchangeAsync() {
    return sendAsync(BodyHandlers.ofByteArray())
        .thenCompose(response ->
            needsRingKey(response)
                ? sendAsync(BodyHandlers.ofByteArray())
                : CompletableFuture.completedFuture(response))
        .thenApply(response -> new NodeResponse(response, response.body()));
  }

  /** A request whose token was not verified has had no effect, so it can be sent again. */
  private boolean needsRingKey(HttpResponse<?> response) {
    return !isStreamed
        && response.headers().firstValue(TokenJson.UNVERIFIED_HEADER).isPresent()
        && client.bearer().useRingKey(response.statusCode() == 401);
  }

  private <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpResponse.BodyHandler<T> handler) {
    return sendAsync(handler, client.base(), client.size());
  }

  private <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpResponse.BodyHandler<T> handler, URI node, int attempts) {
    base = node;
    CompletableFuture<HttpResponse<T>> response = client.http().sendAsync(build(), handler);
    return attempts == 1
        ? response
        : response.exceptionallyCompose(failure ->
            isUnsent(failure)
                ? sendAsync(handler, client.skip(node), attempts - 1)
                : CompletableFuture.failedFuture(failure));
  }

  /** Like {@link #send}, but waits as long as the node is alive. */
  public NodeResponse transfer() {
    return awaitTransfer(noTimeout().exchangeAsync()).requireSuccess();
  }

  /** Like {@link #transfer}, but streams the body of the response, which the caller must close. */
  public Download download() throws IOException {
    HttpResponse<InputStream> response =
        awaitTransfer(noTimeout().sendAsync(BodyHandlers.ofInputStream()));
    InputStream content = new IdleTimeoutStream(response.body(), DOWNLOAD_IDLE_TIMEOUT);
    if (response.statusCode() / 100 != 2) {
      try (content) {
        new NodeResponse(response, content.readAllBytes()).requireSuccess();
      }
    }
    return new Download(response.headers(), content);
  }

  /** A successful response whose body is still arriving. */
  public record Download(HttpHeaders headers, InputStream content) {}

  /** Like {@link #exchange}, but fails early if the node does not respond to a periodic probe. */
  public NodeResponse exchangeWhileAlive(Duration interval) {
    return awaitWhileAlive(exchangeAsync(), interval, TIMEOUT);
  }

  private <T> T awaitTransfer(CompletableFuture<T> pending) {
    return awaitWhileAlive(pending, TIMEOUT, TIMEOUT.multipliedBy(4));
  }

  /** Probes the node at each interval, because a node that hangs keeps its connections open. */
  <T> T awaitWhileAlive(CompletableFuture<T> pending, Duration interval, Duration probeTimeout) {
    try {
      while (true) {
        try {
          return pending.get(interval.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException stillRunning) {
          client.pinnedTo(base).get(AdminPaths.LIVENESS).timeout(probeTimeout).exchange();
        }
      }
    } catch (ExecutionException e) {
      throw unreachable(e.getCause() == null ? e : e.getCause());
    } catch (InterruptedException e) {
      throw CommandFailure.interrupted();
    } finally {
      // Closes the connection of an unanswered request, which withdraws it.
      pending.cancel(true);
    }
  }

  /**
   * Opens a stream of server-sent events.
   *
   * @throws CommandFailure with {@link Exit#UNAVAILABLE} if a retry may succeed, and with another
   *     code if the request is at fault
   */
  public EventStreamReader stream() {
    return stream(TIMEOUT);
  }

  EventStreamReader stream(Duration openTimeout) {
    // In newer JDKs, the timeout of a request would cover the whole stream.
    var pending = noTimeout().sendAsync(BodyHandlers.ofInputStream());
    try {
      HttpResponse<InputStream> response =
          pending.get(openTimeout.toMillis() * client.size(), TimeUnit.MILLISECONDS);
      if (response.statusCode() != 200) {
        throw rejected(response);
      }
      return new EventStreamReader(new IdleTimeoutStream(response.body(), IDLE_TIMEOUT));
    } catch (TimeoutException e) {
      pending.cancel(true);
      throw unreachable(new HttpTimeoutException("request timed out"));
    } catch (ExecutionException e) {
      throw unreachable(e.getCause() == null ? e : e.getCause());
    } catch (IOException e) {
      throw unreachable(e);
    } catch (InterruptedException e) {
      throw CommandFailure.interrupted();
    }
  }

  private CommandFailure rejected(HttpResponse<InputStream> stream) throws IOException {
    try (InputStream in = stream.body()) {
      var response = new NodeResponse(stream, in.readAllBytes());
      int exit = response.status() / 100 == 4 ? response.exitCode() : Exit.UNAVAILABLE;
      return new CommandFailure(
          exit, "the node at " + base + " rejected the request: " + response.problem());
    }
  }

  /** Returns whether no connection was established, so that the request had no effect. */
  private static boolean isUnsent(Throwable failure) {
    return Stream.of(failure, failure.getCause())
        .anyMatch(each ->
            each instanceof ConnectException || each instanceof HttpConnectTimeoutException);
  }

  private HttpRequest build() {
    timeout.ifPresent(builder::timeout);
    client.bearer().header().ifPresent(value -> builder.setHeader("Authorization", value));
    return builder.uri(base.resolve(path + query)).method(method, body).build();
  }

  private CommandFailure unreachable(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof CommandFailure ofTheBody) {
        return ofTheBody;
      }
    }
    String reason = ConnectionFailures.explain(cause);
    if (client.size() > 1 && isUnsent(cause)) {
      return new CommandFailure(
          Exit.UNAVAILABLE,
          "none of the nodes %s can be reached; at %s: %s".formatted(client.nodes(), base, reason));
    }
    String text =
        isUnsent(cause)
            ? "the node at %s cannot be reached: %s; --node URL selects another node"
            : "the node at %s did not respond: %s";
    return new CommandFailure(Exit.UNAVAILABLE, text.formatted(base, reason));
  }
}
