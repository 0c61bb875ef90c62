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
 * The body of the request that a connection is at. All methods run on the connection's thread, and
 * times are those of {@link System#nanoTime}.
 *
 * <p>A client may send all of a body before it reads anything. If the server closed the connection
 * with bytes unread, the operating system would reset it, and such a client would lose the answer.
 * So a body that has no reader any more is still read, and thrown away, while that is likely to end
 * soon: {@link #isWorthWaitingFor}.
 */
// Justification: a failed write closes the channel, and that is what is listened for.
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
  private Reader reader = NO_READER;
  private boolean isAwaitingContinue;
  private boolean isHeld;
  private boolean isBroken;
  private boolean isOver;
  private long bytes;
  private long lastPart = begun;

  /**
   * The body of a request.
   *
   * @param released called when parts that had to wait may come
   */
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
      throw new IllegalStateException("a part of the body has come already");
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
  public void hold() {
    isHeld = true;
  }

  @Override
  public void release() {
    isHeld = false;
    lastPart = System.nanoTime();
    released.run();
  }

  /** Whether the parts have to wait. */
  boolean isHeld() {
    return isHeld;
  }

  /** Takes what has come. */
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

  /** Ends the reading, since nothing more can be understood. */
  void abort(String reason) {
    isBroken = true;
    fail(reason);
  }

  /** Ends the reading. What still comes is thrown away. */
  void fail(String reason) {
    reader = NO_READER;
    end.completeExceptionally(new IOException(reason));
  }

  /** Whether all of it has come. */
  boolean isOver() {
    return isOver;
  }

  /** When the last part came, or the request if there is none. */
  long lastPart() {
    return lastPart;
  }

  /** Whether a body that is not over has taken longer than it may. */
  boolean isLate(long now, Duration limit) {
    return !isOver && now - begun > limit.toNanos();
  }

  /** Whether the answer should wait until the rest has come, although it needs none of it. */
  boolean isWorthWaitingFor(long now, Duration limit) {
    return !isOver
        && !isBroken
        && !isAwaitingContinue
        && Math.max(bytes, length) <= MAX_DISCARDED
        && now - lastPart <= MAX_SILENCE_NANOS
        && !isLate(now, limit);
  }
}
