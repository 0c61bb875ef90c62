package io.kringle.cli.support;

import io.kringle.common.io.ControlCharacters;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Standard output that reports write errors, which a {@link PrintStream} swallows. The first failed
 * write throws {@link Lost}, and later writes are discarded. A command therefore ends when its
 * output is closed, and never treats a lost line as printed.
 */
public final class StandardOutput extends OutputStream {
  private final OutputStream out;
  private volatile boolean isLost;

  StandardOutput(OutputStream out) {
    this.out = out;
  }

  /** Replaces {@link System#out}. */
  public static void install() {
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    System.setOut(print(Terminal.isOut() ? escaping(out) : out));
  }

  /** Keeps whatever a command prints from controlling the terminal. */
  static OutputStream escaping(OutputStream terminal) {
    return new FilterOutputStream(terminal) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        terminal.write(
            ControlCharacters.escape(Arrays.copyOfRange(bytes, offset, offset + length), true));
      }
    };
  }

  /** Wraps a stream in a line-buffered {@link PrintStream}. */
  public static PrintStream print(OutputStream out) {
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

  /** Thrown when output cannot be written. */
  public static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Lost(IOException cause) {
      super(cause.getMessage(), cause);
    }

    /**
     * Returns whether the reader closed the pipe, as {@code head} does, which needs no error
     * message. The JVM reports this only through the message text.
     */
    public boolean isClosedPipe() {
      return String.valueOf(getMessage()).contains("Broken pipe");
    }

    public int exit() {
      return isClosedPipe() ? Exit.CLOSED_PIPE : Exit.FAILED;
    }
  }
}
