package io.kringle.cli.worker;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Collects the output of a process until it exits. Standard error is copied to that of this
 * process, and its tail is kept.
 *
 * <p>The pipes are polled, never read to their end: a background process inherits them and may hold
 * them open indefinitely, and a blocked read of a pipe cannot be interrupted.
 */
final class CommandOutput {
  /** Fits, with the exit code, into the 1024 characters that a task keeps of its failure. */
  static final int ERROR_TAIL_BYTES = 900;

  private static final long MAX_POLL_MILLIS = 32;

  private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final int maxBytes;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private byte[] errorTail = new byte[0];
  private boolean isErrorTruncated;

  private CommandOutput(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Blocks until the process has exited.
   *
   * @param maxBytes of standard output; any more is read and discarded
   * @param onProgress runs after the process has printed something, at most ten times a second
   */
  static CommandOutput collect(Process process, int maxBytes, Runnable onProgress)
      throws IOException, InterruptedException {
    CommandOutput collected = new CommandOutput(maxBytes);
    long pollMillis = 0;
    boolean hasExited = false;
    boolean hasProgress = false;
    long reportedAt = System.nanoTime();
    while (!hasExited) {
      hasExited = process.waitFor(pollMillis, TimeUnit.MILLISECONDS);
      pollMillis = collected.poll(process) ? 0 : Math.min(MAX_POLL_MILLIS, 2 * pollMillis + 1);
      hasProgress |= pollMillis == 0;
      if (hasProgress && !hasExited && System.nanoTime() - reportedAt >= PROGRESS_INTERVAL_NANOS) {
        hasProgress = false;
        reportedAt = System.nanoTime();
        onProgress.run();
      }
    }
    return collected;
  }

  /** Reads the available bytes of both pipes; returns whether there were any. */
  private boolean poll(Process process) throws IOException {
    byte[] out = available(process.getInputStream());
    output.write(out, 0, Math.min(out.length, maxBytes + 1 - output.size()));
    byte[] error = available(process.getErrorStream());
    if (error.length > 0) {
      System.err.write(error, 0, error.length);
      System.err.flush();
      keepTail(error);
    }
    return out.length > 0 || error.length > 0;
  }

  private static byte[] available(InputStream pipe) throws IOException {
    return pipe.readNBytes(pipe.available());
  }

  private void keepTail(byte[] more) {
    byte[] all = Arrays.copyOf(errorTail, errorTail.length + more.length);
    System.arraycopy(more, 0, all, errorTail.length, more.length);
    isErrorTruncated |= all.length > ERROR_TAIL_BYTES;
    errorTail = Arrays.copyOfRange(all, Math.max(0, all.length - ERROR_TAIL_BYTES), all.length);
  }

  /** Returns standard output, or empty if it exceeded the maximum. */
  Optional<byte[]> standardOutput() {
    return output.size() > maxBytes ? Optional.empty() : Optional.of(output.toByteArray());
  }

  /** Returns the end of standard error as text; malformed UTF-8 is replaced. */
  String errorTail() {
    String text = new String(errorTail, StandardCharsets.UTF_8);
    // The cut may have split a character.
    return isErrorTruncated ? "..." + text.replaceFirst("^\uFFFD{1,3}", "").strip() : text.strip();
  }
}
