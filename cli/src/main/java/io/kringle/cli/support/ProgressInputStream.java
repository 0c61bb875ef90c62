package io.kringle.cli.support;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Reads a file or standard input, and tracks the fraction that has been read. */
public final class ProgressInputStream extends FilterInputStream {
  private final long size;
  private final AtomicLong read = new AtomicLong();

  private ProgressInputStream(InputStream in, long size) {
    super(in);
    this.size = size;
  }

  /** Opens a file; {@code -} is standard input. */
  public static ProgressInputStream open(String file) throws IOException {
    if (file.equals("-")) {
      return new ProgressInputStream(System.in, 0);
    }
    Path path = Path.of(file);
    if (!Files.isReadable(path) || Files.isDirectory(path)) {
      String reason =
          Files.isDirectory(path)
              ? "it is a directory"
              : Files.exists(path) ? "permission denied" : "no such file";
      throw CommandFailure.usage("cannot read the file '" + file + "': " + reason);
    }
    return new ProgressInputStream(
        Files.newInputStream(path), Files.isRegularFile(path) ? Files.size(path) : 0);
  }

  /** Returns the fraction that has been read, from 0 to 1, or NaN if the size is unknown. */
  public double fraction() {
    return size == 0 ? Double.NaN : (double) read.get() / size;
  }

  @Override
  public int read() throws IOException {
    int next = super.read();
    read.addAndGet(next < 0 ? 0 : 1);
    return next;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = super.read(bytes, offset, length);
    read.addAndGet(Math.max(0, count));
    return count;
  }
}
