package io.kringle.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.http.route.PercentEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** A node as seen through its HTTP address. Thread-safe. */
public final class NodeClient {
  public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** What Java says of an answer that is no TLS, in small letters. */
  private static final String NOT_TLS = "unrecognized ssl message";

  private final URI base;
  private final HttpClient client;
  private final Optional<String> token;

  public NodeClient(URI base) {
    this(base, newClient());
  }

  public NodeClient(URI base, HttpClient client) {
    this(base, client, Optional.empty());
  }

  /**
   * A node.
   *
   * @param token is shown with each request
   */
  NodeClient(URI base, HttpClient client, Optional<String> token) {
    this.base = base;
    this.client = client;
    this.token = token;
  }

  public static HttpClient newClient() {
    return newClient(new NoTlsContext());
  }

  static HttpClient newClient(SSLContext tls) {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .sslContext(tls)
        .connectTimeout(CONNECT_TIMEOUT)
        .build();
  }

  public URI base() {
    return base;
  }

  public static String key(String key) {
    return "/v1/kv/" + segment(key);
  }

  public static String topic(String topic) {
    return "/v1/topics/" + segment(topic);
  }

  public static String service(String service) {
    return "/v1/services/" + segment(service);
  }

  public static String queue(String queue) {
    return "/v1/queues/" + segment(queue);
  }

  public static String tasks(String queue) {
    return queue(queue) + "/tasks";
  }

  public static String segment(String text) {
    return PercentEncoding.encode(text);
  }

  public HttpRequest.Builder request(String path) {
    return endless(path).timeout(ANSWER_TIMEOUT);
  }

  /** A request for a stream, which has no end by itself. */
  public HttpRequest.Builder endless(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(base.resolve(path));
    token.ifPresent(text -> request.header("Authorization", "Bearer " + text));
    return request;
  }

  /** A request of many operations; {@code docs/http.md} has their form. */
  public HttpRequest batch(ArrayNode operations) {
    ObjectNode body = CommandJson.MAPPER.createObjectNode();
    body.set("operations", operations);
    return request("/v1/kv:batch")
        .POST(BodyPublishers.ofByteArray(CommandJson.bytes(body)))
        .build();
  }

  /** Sends, and turns what kept the node from answering into a failure that names the node. */
  public HttpResponse<byte[]> send(HttpRequest request) throws InterruptedException {
    try {
      return client.send(request, HttpResponse.BodyHandlers.ofByteArray());
    } catch (IOException noAnswer) {
      throw unreachable(noAnswer);
    }
  }

  public CompletableFuture<HttpResponse<byte[]>> sendAsync(HttpRequest request) {
    return client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray());
  }

  /** Opens a stream that lasts for as long as the node sends. */
  public HttpResponse<InputStream> stream(HttpRequest request)
      throws InterruptedException, IOException {
    return stream(request, ANSWER_TIMEOUT);
  }

  /**
   * The same. (A request's own timeout would cover all of the stream in newer JDKs.)
   *
   * @param timeout how long it may take to begin
   */
  public HttpResponse<InputStream> stream(HttpRequest request, Duration timeout)
      throws InterruptedException, IOException {
    var answer = client.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream());
    try {
      return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      answer.cancel(true);
      throw new HttpTimeoutException("no answer");
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException lost ? lost : new IOException(failed);
    }
  }

  public JsonNode getJson(String path) throws InterruptedException {
    return json(expect(send(request(path).GET().build()), 200));
  }

  public static JsonNode json(HttpResponse<byte[]> response) {
    try {
      return CommandJson.MAPPER.readTree(response.body());
    } catch (IOException notJson) {
      throw new CommandFailure(
          Exit.FAILED, response.uri() + " did not answer with JSON: is it a Kringle node?");
    }
  }

  /**
   * Passes a response of an expected status on; any other becomes the failure that the design's
   * exit codes name.
   */
  public static HttpResponse<byte[]> expect(HttpResponse<byte[]> response, int... expected) {
    for (int status : expected) {
      if (response.statusCode() == status) {
        return response;
      }
    }
    throw failure(response);
  }

  static CommandFailure failure(HttpResponse<byte[]> response) {
    String hint = response.statusCode() == 401 ? " (--token-file FILE, or $KRINGLE_TOKEN)" : "";
    return new CommandFailure(exit(response.statusCode()), problem(response) + hint);
  }

  /** The exit code of a command that a node refused with this status. */
  static int exit(int status) {
    return switch (status) {
      case 400 -> Exit.USAGE;
      case 404 -> Exit.NOT_FOUND;
      case 412 -> Exit.CONFLICT;
      case 503 -> Exit.UNAVAILABLE;
      default -> Exit.FAILED;
    };
  }

  /** The one line that a problem document (RFC 9457) says. */
  public static String problem(HttpResponse<byte[]> response) {
    return problem(response.statusCode(), response.uri(), response.body());
  }

  static String problem(int code, URI from, byte[] body) {
    String status = "HTTP " + code + " from " + from;
    try {
      JsonNode problem = CommandJson.MAPPER.readTree(body);
      String detail = problem.path("detail").asText(problem.path("title").asText(""));
      return detail.isEmpty() ? status : detail;
    } catch (IOException notJson) {
      return status;
    }
  }

  public static Optional<Long> version(HttpResponse<?> response) {
    return response.headers().firstValue("ETag").map(tag -> Long.parseLong(tag.replace("\"", "")));
  }

  public CommandFailure unreachable(IOException cause) {
    return new CommandFailure(
        Exit.UNAVAILABLE,
        "the node at " + base + " " + whyUnreachable(cause) + "; name another with --node URL");
  }

  private static String whyUnreachable(IOException cause) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof HttpTimeoutException) {
      return "did not answer in time";
    } else if (cause instanceof ConnectException) {
      return "cannot be reached";
    } else if (cause instanceof SSLException
        && message.toLowerCase(Locale.ROOT).contains(NOT_TLS)) {
      return "does not speak TLS: its address begins with http://";
    } else if (cause instanceof SSLException) {
      return "shows no certificate that is trusted here (--ca names its issuer): " + message;
    }
    return "broke off: " + message;
  }
}
