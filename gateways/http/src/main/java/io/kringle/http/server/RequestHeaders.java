package io.kringle.http.server;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpVersion;
import java.util.regex.Pattern;

/**
 * Rejects headers that make a request's length ambiguous, while they are being decoded (RFC 9112,
 * sections 6.1 to 6.3). A check after decoding would be too late: depending on its version, Netty
 * merges or drops conflicting fields.
 */
final class RequestHeaders extends DefaultHttpHeaders {
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
  private static final Pattern CHUNKED = Pattern.compile("chunked", Pattern.CASE_INSENSITIVE);
  private static final Pattern CHUNKED_AFTER_OTHERS =
      Pattern.compile(".+,[ \t]*chunked", Pattern.CASE_INSENSITIVE);

  private final HttpVersion version;
  private boolean isFramed;

  RequestHeaders(HttpVersion version) {
    this.version = version;
  }

  @Override
  public HttpHeaders add(CharSequence name, Object value) {
    if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name)) {
      frame();
      if (!LENGTH.matcher(value.toString()).matches()) {
        throw new InvalidRequestException(
            400, "Content-Length must be a number of up to 18 digits");
      }
    } else if (HttpHeaderNames.TRANSFER_ENCODING.contentEqualsIgnoreCase(name)) {
      frame();
      checkCodings(value.toString());
    } else if (HttpHeaderNames.SEC_WEBSOCKET_KEY1.contentEqualsIgnoreCase(name)) {
      // Netty would assume a body of eight bytes, as in an early draft of WebSocket.
      return this;
    }
    return super.add(name, value);
  }

  private void frame() {
    if (isFramed) {
      throw new InvalidRequestException(
          400, "a request must have at most one Content-Length or Transfer-Encoding");
    }
    isFramed = true;
  }

  private void checkCodings(String codings) {
    if (version.minorVersion() == 0) {
      throw new InvalidRequestException(400, "Transfer-Encoding requires HTTP/1.1");
    }
    if (!CHUNKED.matcher(codings).matches()) {
      boolean isWellFormed = CHUNKED_AFTER_OTHERS.matcher(codings).matches();
      throw new InvalidRequestException(
          isWellFormed ? 501 : 400, "the only supported Transfer-Encoding is chunked");
    }
  }
}
