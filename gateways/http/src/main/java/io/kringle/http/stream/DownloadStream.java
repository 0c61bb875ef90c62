package io.kringle.http.stream;

import io.kringle.KringleException;
import io.kringle.common.io.Logs;
import io.kringle.http.server.ResponseStream;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Sends a blocking stream as the body of an HTTP response. It reads one part ahead of the
 * connection, on another thread, so a slow client costs two parts of memory and no thread.
 */
public final class DownloadStream implements ResponseStream {
  private static final Logger LOG = Logs.get(DownloadStream.class);
  private static final int PART_BYTES = 128 << 10;

  /** Bounded by the number of open downloads, which the callers limit. */
  private static final Executor READERS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          new DefaultThreadFactory("kringle-http-download", true));

  private final InputStream source;
  private final Runnable release;

  // These are confined to the connection's thread once the response exists.
  private long remaining;
  private CompletableFuture<byte[]> part = CompletableFuture.completedFuture(new byte[0]);
  private Runnable ready = () -> {};

  private DownloadStream(InputStream source, long length, Runnable release) {
    this.source = source;
    this.remaining = length;
    this.release = release;
  }

  /**
   * Opens a body. The result waits for the first bytes, so that an early failure gets a status.
   *
   * @param length the number of bytes to read
   * @param release called once, when the source is closed and no thread reads it any more
   */
  public static CompletionStage<ResponseStream> open(
      CompletionStage<InputStream> source, long length, Runnable release) {
    return source
        .whenComplete((opened, failure) -> {
          if (failure != null) {
            release.run();
          }
        })
        .thenCompose(opened -> new DownloadStream(opened, length, release).firstPart());
  }

  private CompletionStage<ResponseStream> firstPart() {
    readAhead();
    return part.whenComplete(
            (bytes, failure) -> {
              if (failure != null) {
                close();
              }
            })
        .thenApply(bytes -> this);
  }

  private void readAhead() {
    if (remaining > 0) {
      int max = (int) Math.min(PART_BYTES, remaining);
      part = CompletableFuture.supplyAsync(() -> read(max), READERS);
    }
  }

  private byte[] read(int max) {
    try {
      byte[] bytes = new byte[max];
      int count = source.read(bytes);
      if (count <= 0) {
        throw new EOFException("the content is shorter than its declared length");
      }
      return count == max ? bytes : Arrays.copyOf(bytes, count);
    } catch (IOException e) {
      throw new CompletionException(e.getCause() instanceof KringleException cause ? cause : e);
    }
  }

  @Override
  public void begin(Runnable toBeCalled) {
    ready = toBeCalled;
  }

  // Justification: isOver reports a failed read.
  @SuppressWarnings("FutureReturnValueIgnored")
  @Override
  public Optional<Part> next() {
    if (!part.isDone() || isOver()) {
      return Optional.empty();
    }
    byte[] bytes = part.join();
    remaining -= bytes.length;
    readAhead();
    part.whenComplete((next, failure) -> ready.run());
    return Optional.of(new Part(bytes, () -> {}));
  }

  @Override
  public boolean isOver() {
    return remaining == 0 || part.isCompletedExceptionally();
  }

  // Justification: closing the source ends a pending read, whose result nobody needs.
  @SuppressWarnings("FutureReturnValueIgnored")
  @Override
  public void close() {
    CompletableFuture.runAsync(this::closeSource, READERS)
        .whenComplete((closed, thrown) -> part.whenComplete((bytes, failure) -> release.run()));
  }

  private void closeSource() {
    try {
      source.close();
    } catch (IOException e) {
      LOG.debug("cannot close the source of a download", e);
    }
  }
}
