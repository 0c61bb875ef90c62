package io.kringle.cli.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * An output file that gets its name only when it is complete. Until {@link #commit}, the content is
 * in a temporary file next to the target, which {@link #close} or Ctrl-C removes.
 */
public final class AtomicFile implements AutoCloseable {
  private final Path target;
  private final Path partial;
  private final FileChannel channel;
  private final CRC32C written = new CRC32C();

  private AtomicFile(Path target, Path partial) throws IOException {
    this.target = target;
    this.partial = partial;
    partial.toFile().deleteOnExit();
    channel = FileChannel.open(partial, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** Starts a file with the default permissions. */
  public static AtomicFile create(String file) throws IOException {
    return new AtomicFile(
        Path.of(file), directory(file).resolve(".kringle-" + UUID.randomUUID() + ".partial"));
  }

  /** Starts a file that only its owner can read. */
  public static AtomicFile createPrivate(String file) throws IOException {
    return new AtomicFile(
        Path.of(file), Files.createTempFile(directory(file), ".kringle-", ".partial"));
  }

  private static Path directory(String file) {
    Path target = Path.of(file).toAbsolutePath();
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw CommandFailure.usage("'" + file + "' is not a regular file; use - for a pipe");
    }
    Path directory = Objects.requireNonNull(target.getParent());
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw CommandFailure.usage("cannot create a file in '" + directory + "'");
    }
    return directory;
  }

  /** Returns an unbuffered stream, which need not be closed. */
  public OutputStream out() {
    return new CheckedOutputStream(Channels.newOutputStream(channel), written);
  }

  /**
   * Syncs the content to disk, and replaces the target with it.
   *
   * @throws IOException also if another program has removed or changed the temporary file
   */
  public void commit() throws IOException {
    channel.force(true);
    if (!isUnchanged()) {
      throw new IOException("the temporary file " + partial + " was removed or changed meanwhile");
    }
    Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
  }

  private boolean isUnchanged() throws IOException {
    CRC32C found = new CRC32C();
    try (InputStream in = Files.newInputStream(partial, LinkOption.NOFOLLOW_LINKS)) {
      long length = in.transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), found));
      return length == channel.position() && found.getValue() == written.getValue();
    } catch (NoSuchFileException removed) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      Files.deleteIfExists(partial);
    }
  }
}
