package io.kringle.cli.blobs;

import io.kringle.cli.support.CommandFailure;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Reads a file, and fails if its size or modification time changes meanwhile. The check comes
 * before the last bytes are returned, so a node never receives all of a changed file.
 */
final class UnchangedFileStream extends FilterInputStream {
  private final Path path;
  private final BasicFileAttributes before;
  private long remaining;

  /** Wraps a stream that was just opened on the path. */
  UnchangedFileStream(InputStream in, Path path) throws IOException {
    super(in);
    this.path = path;
    before = Files.readAttributes(path, BasicFileAttributes.class);
    remaining = before.size();
  }

  long size() {
    return before.size();
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (remaining == 0) {
      return -1;
    }
    int count = super.read(bytes, offset, (int) Math.min(length, remaining));
    remaining -= Math.max(0, count);
    if (count < 0 || (remaining == 0 && hasChanged())) {
      throw CommandFailure.failed(
          "the file '" + path + "' changed while it was read, so nothing was stored");
    }
    return count;
  }

  private boolean hasChanged() throws IOException {
    BasicFileAttributes after = Files.readAttributes(path, BasicFileAttributes.class);
    return after.size() != before.size()
        || !after.lastModifiedTime().equals(before.lastModifiedTime())
        || !Objects.equals(after.fileKey(), before.fileKey());
  }
}
