package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.ProblemJson;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/** A complete HTTP response from a node. */
public final class NodeResponse {
  private final HttpResponse<?> head;
  private final byte[] body;

  NodeResponse(HttpResponse<?> head, byte[] body) {
    this.head = head;
    this.body = body;
  }

  public int status() {
    return head.statusCode();
  }

  public byte[] body() {
    return body;
  }

  public String text() {
    return new String(body, StandardCharsets.UTF_8);
  }

  /** Returns the version of a record from the entity tag, or 0 if there is no tag. */
  public long version() {
    return Long.parseLong(head.headers().firstValue("ETag").orElse("0").replace("\"", ""));
  }

  public <T> T as(Class<T> type) {
    try {
      return HttpJson.read(body, type);
    } catch (IOException e) {
      throw CommandFailure.failed(
          head.uri() + " did not return the expected JSON: is it a Kringle node?");
    }
  }

  /** Returns this response if its status is 2xx; otherwise throws a {@link CommandFailure}. */
  public NodeResponse requireSuccess() {
    if (status() / 100 == 2) {
      return this;
    }
    String hint = status() == 401 ? " (--token-file FILE, or $KRINGLE_TOKEN)" : "";
    throw new CommandFailure(exitCode(), problem() + hint);
  }

  int exitCode() {
    return switch (status()) {
      case 400 -> Exit.USAGE;
      case 404 -> Exit.NOT_FOUND;
      case 412 -> isFenced() ? Exit.FENCED : Exit.CONFLICT;
      case 503 -> Exit.UNAVAILABLE;
      default -> Exit.FAILED;
    };
  }

  /** Returns the explanation in a problem document (RFC 9457), or else the status. */
  public String problem() {
    // A node explains these statuses in a problem document, but a proxy does not.
    boolean isProxyError = status() >= 502 && status() <= 504;
    String hint = isProxyError ? ": " + ConnectionFailures.NO_NODE : "";
    // A proxy may send other JSON, which leaves the fields null.
    return problemDocument().stream()
        .flatMap(problem -> Stream.of(problem.detail(), problem.title()))
        .filter(text -> text != null && !text.isEmpty())
        .findFirst()
        .orElse("HTTP " + status() + " from " + head.uri() + hint);
  }

  private boolean isFenced() {
    return problemDocument().map(ProblemJson::type).equals(Optional.of("urn:kringle:fenced"));
  }

  private Optional<ProblemJson> problemDocument() {
    try {
      return Optional.of(HttpJson.read(body, ProblemJson.class));
    } catch (IOException notAProblem) {
      return Optional.empty();
    }
  }
}
