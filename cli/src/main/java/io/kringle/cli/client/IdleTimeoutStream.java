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
    CompletableFuture<Boolean> received = new CompletableFuture<>();
    var unused =
        received
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((in, timedOut) -> closeIf(timedOut != null));
    try {
      return super.read(bytes, offset, length);
    } finally {
      received.complete(true);
    }
  }

  private void closeIf(boolean isIdle) {
    try {
      if (isIdle) {
        close();
      }
    } catch (IOException broken) {
      // The reader sees the failure too.
    }
  }
}
