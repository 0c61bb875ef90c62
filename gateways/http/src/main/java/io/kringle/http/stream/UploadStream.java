package io.kringle.http.stream;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.server.RequestBody;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Presents an HTTP request body of any length as a blocking stream. While the buffer is full, the
 * socket is not read, so TCP slows the client down. Thread-safe.
 */
public final class UploadStream extends InputStream {
  /** With one more part of the body, of up to 64 KiB, the buffer stays within 256 KiB. */
  private static final int FULL_BYTES = 192 << 10;

  private final RequestBody body;
  private final Executor connectionThread;

  /** Guarded by this, like the fields below. Not pooled, so it needs no release. */
  private final ByteBuf buffer = Unpooled.buffer();

  private boolean isHeld;
  private boolean isComplete;
  private boolean isClosed;
  private @Nullable String failure;

  private UploadStream(RequestBody body, Executor connectionThread) {
    this.body = body;
    this.connectionThread = connectionThread;
  }

  /**
   * Passes the body of a request to a consumer. A handler calls this before it returns.
   *
   * @param consumer must not block, but read the stream on another thread
   * @return the result of the consumer; fails with 400 if the body is incomplete
   */
  public static <T> CompletionStage<T> pipe(
      Request request, Function<InputStream, CompletionStage<T>> consumer) {
    UploadStream stream = new UploadStream(request.body(), request.thread());
    CompletableFuture<T> result = consumer.apply(stream).toCompletableFuture();
    // A client that awaits 100 Continue sends no body for a request that has already failed.
    if (!result.isDone()) {
      request.body().stream(stream::take).whenComplete((done, thrown) -> stream.end(thrown));
    }
    return result
        .whenComplete((done, thrown) -> stream.close())
        .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(stream.explain(thrown)));
  }

  private synchronized Throwable explain(Throwable thrown) {
    return failure == null ? thrown : badRequest("incomplete body: " + failure);
  }

  private synchronized void take(ByteBuf part) {
    if (!isClosed) {
      buffer.writeBytes(part);
      if (buffer.writerIndex() >= FULL_BYTES) {
        isHeld = true;
        body.hold();
      }
      notifyAll();
    }
  }

  private synchronized void end(@Nullable Throwable thrown) {
    isComplete = thrown == null;
    failure = thrown == null ? null : String.valueOf(ProblemException.unwrap(thrown).getMessage());
    notifyAll();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public synchronized int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    try {
      while (length > 0 && !buffer.isReadable() && !isComplete && failure == null && !isClosed) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the request body");
    }
    if (failure != null || isClosed) {
      throw new IOException(failure == null ? "the request body is closed" : failure);
    }
    int count = Math.min(length, buffer.readableBytes());
    buffer.readBytes(target, offset, count);
    if (!buffer.isReadable()) {
      resume();
    }
    return count == 0 && length > 0 ? -1 : count;
  }

  private void resume() {
    buffer.clear();
    // After a failure the connection is gone, and its thread may be too.
    if (isHeld && failure == null) {
      isHeld = false;
      connectionThread.execute(body::release);
    }
  }

  /** Discards the rest of the body. */
  @Override
  public synchronized void close() {
    isClosed = true;
    resume();
    notifyAll();
  }
}
