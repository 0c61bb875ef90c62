package io.kringle.common.io;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Replaces a file atomically: after a crash it has either the old content or the new. Until {@link
 * #commit}, the content is in a temporary file next to the target, which {@link #close} removes.
 */
public final class AtomicFile implements AutoCloseable {
  private final Path target;
  private final Path partial;
  private final FileChannel channel;
  private final CRC32C written = new CRC32C();

  private AtomicFile(Path target, Path partial, boolean isPrivate) throws IOException {
    this.target = target;
    this.partial = partial;
    boolean hasPermissions =
        partial.getFileSystem().supportedFileAttributeViews().contains("posix");
    FileAttribute<?>[] attributes =
        isPrivate && hasPermissions
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
            }
            : new FileAttribute<?>[0];
    channel =
        FileChannel.open(
            partial,
            EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            attributes);
  }

  /**
   * Starts a file in a directory that others may use too. The temporary file has a unique name, and
   * is also removed when the JVM exits, as on Ctrl-C.
   *
   * @param isPrivate whether only the owner may read the file
   */
  public static AtomicFile create(Path target, boolean isPrivate) throws IOException {
    Path partial = target.resolveSibling(".kringle-" + UUID.randomUUID() + ".partial");
    partial.toFile().deleteOnExit();
    return new AtomicFile(target, partial, isPrivate);
  }

  /**
   * Replaces a small file that has one writer at a time, and that only its owner may read. The
   * temporary file has a fixed name, so crashes leave at most one behind.
   */
  public static void write(Path target, byte[] content) throws IOException {
    Path partial = target.resolveSibling(target.getFileName() + ".new");
    Files.deleteIfExists(partial);
    try (AtomicFile file = new AtomicFile(target, partial, true)) {
      file.out().write(content);
      file.commit();
    }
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
    SyncedFiles.rename(partial, target);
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
