package io.kringle.blobs.runtime.disk;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Tests whether a disk can store any blob at all, by writing a file of one byte. After a failure it
 * tries again each second, so the fault ends with its cause. Thread-safe.
 */
public final class WriteProbe {
  private static final Logger LOG = Logs.get(WriteProbe.class);
  private static final long RETRY_SECONDS = 1;

  private final BlobDirectory directory;
  private final LongSupplier room;
  private final ScheduledExecutorService background;
  private volatile Optional<KringleException> fault = Optional.empty();

  WriteProbe(BlobDirectory directory, LongSupplier room, ScheduledExecutorService background) {
    this.directory = directory;
    this.room = room;
    this.background = background;
  }

  /** Returns why no blob can be written, without blocking. A full disk has {@code NO_SPACE}. */
  public Optional<KringleException> fault() {
    return fault;
  }

  /** Looks for a fault, unless one is known. Blocks. */
  public synchronized void check() {
    if (fault.isEmpty()) {
      retry();
      fault.ifPresent(found -> LOG.warn("cannot store blobs: {}", found.getMessage()));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Justification: the task handles its failures.
  private synchronized void retry() {
    fault = write();
    if (fault.isPresent()) {
      background.schedule(this::retry, RETRY_SECONDS, TimeUnit.SECONDS);
    }
  }

  private Optional<KringleException> write() {
    try {
      if (room.getAsLong() <= 0) {
        return Optional.of(
            new KringleException(Kind.NO_SPACE, "less than twice store.reserve is free"));
      }
      Path file = directory.newFile(BlobDirectory.TEMPORARY);
      try {
        FileIo.write(file, 0, ByteBuffer.allocate(1));
        directory.sync(file);
      } finally {
        if (file.toFile().exists()) {
          FileIo.delete(file);
        }
      }
      return Optional.empty();
    } catch (KringleException failure) {
      String reason = FileFailures.explain(Objects.requireNonNullElse(failure.getCause(), failure));
      return Optional.of(new KringleException(failure.kind(), reason, failure))
          .filter(any -> failure.kind() != Kind.CLOSED);
    }
  }
}
