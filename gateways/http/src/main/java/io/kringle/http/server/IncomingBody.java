package io.kringle.http.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Receives the body of the current request, on the connection's thread. Times are {@link
 * System#nanoTime}.
 *
 * <p>A client may send its whole body before it reads anything. Closing with unread input would
 * reset the connection, and that client would lose the response. So a body without a reader is
 * still read and discarded, as long as it is likely to end soon: see {@link #isWorthWaitingFor}.
 */
// Justification: a failed write closes the channel, which has a listener.
@SuppressWarnings("FutureReturnValueIgnored")
final class IncomingBody implements RequestBody {
  private static final long MAX_DISCARDED = 64L << 20;
  private static final long MAX_SILENCE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Reader NO_READER = part -> {};

  private final Channel channel;
  private final Runnable released;
  private final long length;
  private final long begun = System.nanoTime();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
  private final PermitWatch permit = new PermitWatch();
  private Reader reader = NO_READER;
  private boolean isAwaitingContinue;
  private boolean isHeld;
  private boolean isStreamed;
  private boolean isBroken;
  private boolean isOver;
  private long bytes;
  private long lastPart = begun;

  /** Calls {@code released} when a held body may be read again. */
  IncomingBody(Channel channel, HttpRequest head, Runnable released) {
    this.channel = channel;
    this.released = released;
    // The framing of a malformed request is unknown, so its body never ends.
    boolean isLengthUnknown =
        head.decoderResult().isFailure() || HttpUtil.isTransferEncodingChunked(head);
    length = isLengthUnknown ? -1 : HttpUtil.getContentLength(head, 0L);
    isOver = length == 0;
    isAwaitingContinue = !isOver && HttpUtil.is100ContinueExpected(head);
    if (isOver) {
      end.complete(null);
    }
  }

  @Override
  public OptionalLong length() {
    return length < 0 ? OptionalLong.empty() : OptionalLong.of(length);
  }

  @Override
  public CompletionStage<Void> read(Reader by) {
    if (bytes > 0) {
      throw new IllegalStateException(
          "cannot start reading the request body: part of it arrived before a reader was set");
    }
    reader = by;
    if (isAwaitingContinue) {
      isAwaitingContinue = false;
      channel.writeAndFlush(
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }
    return end;
  }

  @Override
  public CompletionStage<Void> stream(Reader by) {
    isStreamed = true;
    return read(by);
  }

  @Override
  public void hold() {
    isHeld = true;
  }

  @Override
  public void release() {
    isHeld = false;
    lastPart = System.nanoTime();
    released.run();
  }

  @Override
  public CompletableFuture<Void> disconnected() {
    return disconnected;
  }

  @Override
  public void require(Permit granted) {
    permit.begin(granted, System.nanoTime());
  }

  PermitWatch permit() {
    return permit;
  }

  boolean isStreamed() {
    return isStreamed;
  }

  boolean isHeld() {
    return isHeld;
  }

  void add(HttpContent part) {
    if (isOver) {
      return;
    }
    isAwaitingContinue = false;
    lastPart = System.nanoTime();
    bytes += part.content().readableBytes();
    if (part.decoderResult().isFailure()) {
      abort(String.valueOf(part.decoderResult().cause().getMessage()));
      return;
    }
    if (part.content().isReadable()) {
      reader.take(part.content());
    }
    if (part instanceof LastHttpContent) {
      isOver = true;
      end.complete(null);
    }
  }

  /** Fails the body because the remaining input cannot be parsed. */
  void abort(String reason) {
    isBroken = true;
    fail(reason);
  }

  /** Fails the body, and discards the remaining parts. */
  void fail(String reason) {
    reader = NO_READER;
    end.completeExceptionally(new IOException(reason));
  }

  /** Returns whether the whole body has arrived. */
  boolean isOver() {
    return isOver;
  }

  /** Returns when the last part arrived, or else the head. */
  long lastPart() {
    return lastPart;
  }

  boolean isLate(long now, Duration limit) {
    return !isOver
        && (isStreamed
            ? !isHeld && now - lastPart > limit.toNanos()
            : now - begun > limit.toNanos());
  }

  /** Returns whether the response should wait for the rest of a body that nobody reads. */
  boolean isWorthWaitingFor(long now, Duration limit) {
    return !isOver
        && !isBroken
        && !isAwaitingContinue
        && Math.max(bytes, length) <= MAX_DISCARDED
        && now - lastPart <= MAX_SILENCE_NANOS
        && now - begun <= limit.toNanos();
  }
}
