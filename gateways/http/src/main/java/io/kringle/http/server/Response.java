package io.kringle.http.server;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;

/**
 * An HTTP response. A handler creates it, the gateway adds headers, and the connection sends it.
 * Not thread-safe.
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

  public static Response of(int status) {
    return new Response(status, NOTHING, Optional.empty());
  }

  /** Creates a response with a body. The array is not copied. */
  public static Response of(int status, String type, byte[] body) {
    return new Response(status, body, Optional.empty()).header("Content-Type", type);
  }

  public static Response of(String type, ResponseStream stream) {
    return new Response(200, NOTHING, Optional.of(stream)).header("Content-Type", type);
  }

  /**
   * Creates a response whose stream has a known length in bytes. If the stream ends early, the
   * connection is closed, so that the client notices.
   */
  public static Response of(int status, String type, long length, ResponseStream stream) {
    return new Response(status, NOTHING, Optional.of(stream))
        .header("Content-Type", type)
        .header("Content-Length", String.valueOf(length));
  }

  /**
   * Adds a header and returns this. Illegal characters cause an {@link IllegalArgumentException}.
   */
  public Response header(String name, String value) {
    headers.add(name, value);
    return this;
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  public int status() {
    return status;
  }

  /** Returns the headers, without those that the server adds. */
  HttpHeaders headers() {
    return headers;
  }

  /** Returns the body, which is empty for a stream. The array is not copied. */
  public byte[] body() {
    return body;
  }

  public Optional<ResponseStream> stream() {
    return stream;
  }

  /** Returns the length that the handler has declared, for a stream or for {@code HEAD}. */
  Optional<Long> length() {
    return header("Content-Length").map(Long::valueOf);
  }

  /** Releases a response that will not be sent. */
  void drop() {
    stream.ifPresent(ResponseStream::close);
  }
}
