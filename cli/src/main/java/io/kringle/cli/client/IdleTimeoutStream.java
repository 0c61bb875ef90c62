package io.kringle.cli.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Closes a stream when no data arrives within a timeout. A healthy node sends heartbeats, whereas a
 * node that hangs or loses its machine leaves its connections open.
 */
final class IdleTimeoutStream extends FilterInputStream {
  private final Duration timeout;

  IdleTimeoutStream(InputStream in, Duration timeout) {
    super(in);
    this.timeout = timeout;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    CompletableFuture<Void> idle =
        new CompletableFuture<Void>()
            .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
    var _ = idle.thenRun(this::closeQuietly);
    try {
      return super.read(bytes, offset, length);
    } finally {
      idle.cancel(false);
    }
  }

  private void closeQuietly() {
    try {
      close();
    } catch (IOException broken) {
      // The reader sees the failure too.
    }
  }
}
