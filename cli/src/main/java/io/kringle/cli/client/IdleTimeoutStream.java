package io.kringle.cli.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A stream that ends when nothing comes for too long. A node that lives says so now and then; one
 * that hangs, or has lost its machine, leaves its connections open.
 */
public final class IdleTimeoutStream extends FilterInputStream {
  private final Duration timeout;

  public IdleTimeoutStream(InputStream in, Duration timeout) {
    super(in);
    this.timeout = timeout;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    CompletableFuture<Boolean> heard = new CompletableFuture<>();
    var unused =
        heard
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((in, silence) -> hangUpIf(silence != null));
    try {
      return super.read(bytes, offset, length);
    } finally {
      heard.complete(true);
    }
  }

  private void hangUpIf(boolean isSilent) {
    try {
      if (isSilent) {
        close();
      }
    } catch (IOException broken) {
      // Then the reader learns of it as well.
    }
  }
}
