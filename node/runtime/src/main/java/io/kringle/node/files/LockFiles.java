package io.kringle.node.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Locks files against other processes, and against other nodes of this one. Thread-safe. */
final class LockFiles {
  private static final Set<StandardOpenOption> OPTIONS =
      EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);

  /**
   * Closing any channel of a file ends all POSIX locks of the process on it. So the channel of a
   * node that this process has refused stays open, and serves the next attempt at that file.
   */
  private static final Map<Object, FileChannel> REFUSED = new HashMap<>();

  private LockFiles() {}

  /** Returns a channel that holds the lock until it is closed; empty if the file is locked. */
  static synchronized Optional<FileChannel> tryLock(Path file) throws IOException {
    FileChannel channel = Files.exists(file) ? REFUSED.remove(identity(file)) : null;
    if (channel == null) {
      channel = FileChannel.open(file, OPTIONS, PrivateFiles.attributes(file));
    }
    boolean staysOpen = false;
    try {
      staysOpen = channel.tryLock() != null;
      return staysOpen ? Optional.of(channel) : Optional.empty();
    } catch (OverlappingFileLockException heldByThisProcess) {
      staysOpen = true;
      REFUSED.put(identity(file), channel);
      return Optional.empty();
    } finally {
      if (!staysOpen) {
        channel.close();
      }
    }
  }

  private static Object identity(Path file) throws IOException {
    Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    return Objects.requireNonNullElse(key, file.toRealPath());
  }
}
