package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A strict variant of Netty's HTTP decoder that prevents request smuggling (RFC 9112, section
 * 11.2). Runs on the connection's thread.
 */
final class RequestDecoder extends HttpRequestDecoder {
  private static final int MAX_LINE_BYTES = 8 << 10;
  private static final int MAX_HEADER_BYTES = 16 << 10;
  private static final int MAX_CHUNK_BYTES = 64 << 10;

  /** RFC 9112, section 7.1. Netty checks the extensions, but ignores any text after a blank. */
  private static final Pattern CHUNK_LINE =
      Pattern.compile("0*([0-9a-fA-F]{1,8})[ \\t]*(;[^\\r]*)?\\r");

  /** The bytes of a chunked body up to the next line with a size; negative if none follows. */
  private long untilChunkLine = -1;

  private boolean isInBody;
  private boolean isDiscarding;
  private OptionalLong headStart = OptionalLong.empty();

  /** The last byte of a head that was checked; a line feed before the first. */
  private byte previous = '\n';

  private Optional<String> violation = Optional.empty();

  RequestDecoder() {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_LINE_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES)
            .setMaxChunkSize(MAX_CHUNK_BYTES));
  }

  /** Returns the {@link System#nanoTime} of the first byte of a head that is still incomplete. */
  OptionalLong headStart() {
    return headStart;
  }

  void discardInput() {
    isDiscarding = true;
  }

  @Override
  protected HttpMessage createMessage(String[] initialLine) throws Exception {
    HttpRequest line = (HttpRequest) super.createMessage(initialLine);
    HttpVersion version = line.protocolVersion();
    if (!version.protocolName().equals("HTTP") || version.majorVersion() != 1) {
      throw new InvalidRequestException(505, "this server supports HTTP/1.1, not " + version);
    }
    return new DefaultHttpRequest(version, line.method(), line.uri(), new RequestHeaders(version));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> out)
      throws Exception {
    if (!isDiscarding && untilChunkLine == 0 && !checkChunkLine(input)) {
      LastHttpContent broken = new DefaultLastHttpContent();
      broken.setDecoderResult(
          DecoderResult.failure(new InvalidRequestException(400, "a chunk size is malformed")));
      out.add(broken);
      isDiscarding = true;
    }
    if (isDiscarding) {
      input.skipBytes(input.readableBytes());
      return;
    }
    int start = input.readerIndex();
    int firstMessage = out.size();
    // One call consumes bytes of a head or of a body, never of both.
    super.decode(context, input, out);
    if (isInBody) {
      untilChunkLine -= input.readerIndex() - start;
    } else {
      input.forEachByte(start, input.readerIndex() - start, this::check);
      if (headStart.isEmpty() && out.size() == firstMessage && hasText(input, start)) {
        headStart = OptionalLong.of(System.nanoTime());
      }
    }
    for (int i = firstMessage; i < out.size(); i++) {
      decoded(out.get(i));
    }
  }

  /** Returns false if the input starts with a complete line that is no chunk size. */
  private boolean checkChunkLine(ByteBuf input) {
    int length = input.bytesBefore((byte) '\n');
    if (length < 0) {
      return true;
    }
    Matcher line =
        CHUNK_LINE.matcher(
            input.toString(input.readerIndex(), length, StandardCharsets.ISO_8859_1));
    if (!line.matches()) {
      return false;
    }
    long size = Long.parseLong(line.group(1), 16);
    untilChunkLine = size == 0 ? -1 : length + "\n".length() + size + "\r\n".length();
    return true;
  }

  /** Empty lines between two requests do not start a head (RFC 9112, section 2.2). */
  private static boolean hasText(ByteBuf input, int start) {
    return input.forEachByte(start, input.writerIndex() - start, b -> b == '\r' || b == '\n') >= 0;
  }

  /** Checks a byte of a head (RFC 9112, sections 2.2 and 5.2); false at a violation. */
  private boolean check(byte next) {
    boolean isBlank = next == ' ' || next == '\t';
    boolean isControl = next >= 0 && next < ' ' && !isBlank && next != '\r' && next != '\n';
    if (previous == '\n' && isBlank) {
      violation = Optional.of("a line of a request must not start with whitespace");
    } else if (isControl || (previous == '\r' && next != '\n')) {
      violation =
          Optional.of("the request line and the headers must not contain control characters");
    }
    previous = next;
    return violation.isEmpty();
  }

  private void decoded(Object message) {
    if (message instanceof HttpRequest head) {
      headStart = OptionalLong.empty();
      if (violation.isPresent() && head.decoderResult().isSuccess()) {
        head.setDecoderResult(
            DecoderResult.failure(new InvalidRequestException(400, violation.get())));
      }
      untilChunkLine = HttpUtil.isTransferEncodingChunked(head) ? 0 : -1;
      isDiscarding = head.decoderResult().isFailure();
    }
    isInBody = !(message instanceof LastHttpContent);
  }
}
