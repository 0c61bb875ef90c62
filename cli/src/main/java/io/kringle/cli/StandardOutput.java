package io.kringle.cli;

import io.kringle.cli.support.Exit;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Standard output that does not swallow what goes wrong, as a {@link PrintStream} does: the first
 * write that fails throws {@link Lost}, through whatever prints, and what is written afterwards
 * goes nowhere. So a command ends when its output does, and nothing counts as printed that was not.
 */
final class StandardOutput extends OutputStream {
  private final OutputStream out;
  private volatile boolean isLost;

  StandardOutput(OutputStream out) {
    this.out = out;
  }

  /** Makes it what {@code System.out} is. */
  static void install() {
    System.setOut(print(new FileOutputStream(FileDescriptor.out)));
  }

  /** Prints to a stream; a line is passed on when it is complete. */
  static PrintStream print(OutputStream out) {
    return new PrintStream(
        new BufferedOutputStream(new StandardOutput(out), 1 << 13), true, StandardCharsets.UTF_8);
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (isLost) {
      return;
    }
    try {
      out.write(bytes, offset, length);
    } catch (IOException unwritable) {
      isLost = true;
      throw new Lost(unwritable);
    }
  }

  /** Output that could not be written. */
  static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Lost(IOException cause) {
      super(cause.getMessage(), cause);
    }

    /**
     * Whether the reader of a pipe has gone away, as {@code head} does when it has enough; then
     * there is nothing to complain about. The JVM tells by the words of the system alone.
     */
    boolean isClosedPipe() {
      return String.valueOf(getMessage()).contains("Broken pipe");
    }

    int exit() {
      return isClosedPipe() ? Exit.CLOSED_PIPE : Exit.FAILED;
    }
  }
}
