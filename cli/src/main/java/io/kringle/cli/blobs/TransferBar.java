package io.kringle.cli.blobs;

import io.kringle.cli.support.Progress;
import io.kringle.cli.support.Terminal;
import java.util.function.LongConsumer;

/** Shows a progress bar on standard error if that is a terminal, and nothing otherwise. */
final class TransferBar implements LongConsumer, AutoCloseable {
  private final Progress progress;

  /** Creates a bar; a total of zero means that the total is unknown. */
  TransferBar(String label, long total) {
    progress = total == 0 ? Progress.of(label) : Progress.of(label, total);
  }

  @Override
  public void accept(long done) {
    if (Terminal.isErr()) {
      progress.accept(done);
    }
  }

  /** Ends the bar's line, so that a result or an error starts on a new one. */
  @Override
  public void close() {
    if (Terminal.isErr()) {
      progress.finish();
    }
  }
}
