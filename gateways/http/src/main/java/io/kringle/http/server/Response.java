package io.kringle.http.server;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The answer to one request. A resource makes it, others add headers, and the connection sends it.
 * Nothing keeps it, and it is not thread-safe.
 */
public final class Response {
  private static final byte[] NOTHING = {};

  private final int status;
  private final HttpHeaders headers = new DefaultHttpHeaders();
  private final byte[] body;
  private final Optional<ResponseStream> stream;

  private Response(int status, byte[] body, Optional<ResponseStream> stream) {
    this.status = status;
    this.body = body;
    this.stream = stream;
  }

  /** An answer without a body. */
  public static Response of(int status) {
    return new Response(status, NOTHING, Optional.empty());
  }

  /** An answer with a body of a content type. The array is not copied. */
  public static Response of(int status, String type, byte[] body) {
    return new Response(status, body, Optional.empty()).header("Content-Type", type);
  }

  /** A successful answer whose body is still being made. */
  public static Response of(String type, ResponseStream stream) {
    return new Response(200, NOTHING, Optional.of(stream)).header("Content-Type", type);
  }

  /**
   * Adds a header.
   *
   * @return this
   * @throws IllegalArgumentException if the value has characters that a header cannot have
   */
  public Response header(String name, String value) {
    headers.add(name, value);
    return this;
  }

  /** Returns this answer with another stream in the place of its own, if it has one. */
  public Response streamed(UnaryOperator<ResponseStream> change) {
    if (stream.isEmpty()) {
      return this;
    }
    Response changed = new Response(status, body, stream.map(change));
    changed.headers.add(headers);
    return changed;
  }

  /** Returns the value of a header. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /** Returns the status. */
  public int status() {
    return status;
  }

  /** Returns the headers, without those that the server adds. */
  HttpHeaders headers() {
    return headers;
  }

  /** Returns the body; empty if there is none, or a stream. */
  byte[] body() {
    return body;
  }

  /** Returns the body that is still being made. */
  Optional<ResponseStream> stream() {
    return stream;
  }

  /** Frees what the answer holds, instead of sending it. */
  void drop() {
    stream.ifPresent(ResponseStream::close);
  }
}
