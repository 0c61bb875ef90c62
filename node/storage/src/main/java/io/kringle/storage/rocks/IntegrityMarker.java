package io.kringle.storage.rocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.SyncedFiles;
import io.kringle.replication.Integrity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file from which a storage learns at its start that confirmed writes may be missing. Its first
 * line is the {@link Integrity} that the replicas have yet to record. The rest names the {@link
 * PageCache} that may hold confirmed writes which the disk lacks. Without either, there is no file.
 * Thread-safe.
 */
final class IntegrityMarker {
  static final String NAME = "integrity.txt";

  private static final String ALL_SYNCED = "";
  private static final String UNKNOWN_CACHE = "unknown";
  private static final String SYNC_FAILED = " (a sync has failed)";

  private final Path file;
  private final Optional<String> presentCache;
  private Integrity integrity = Integrity.INTACT;
  private String cache = ALL_SYNCED;

  private IntegrityMarker(Path file, Optional<String> presentCache) {
    this.file = file;
    this.presentCache = presentCache;
  }

  /** Reads the marker of a directory, whose page cache now has the given identity. */
  static IntegrityMarker read(Path directory, Optional<String> presentCache) throws IOException {
    IntegrityMarker marker = new IntegrityMarker(directory.resolve(NAME), presentCache);
    if (Files.exists(marker.file)) {
      marker.parse(Files.readString(marker.file, ISO_8859_1));
    }
    return marker;
  }

  private synchronized void parse(String text) {
    String[] lines = text.split("\n", 2);
    cache = lines.length == 2 ? lines[1] : UNKNOWN_CACHE;
    integrity =
        Stream.of(Integrity.values())
            .filter(each -> each.name().equals(lines[0]))
            .findFirst()
            .orElse(Integrity.TRUNCATED);
    boolean isCacheGone = !cache.equals(ALL_SYNCED) && !presentCache.equals(Optional.of(cache));
    if (isCacheGone && integrity == Integrity.INTACT) {
      integrity = Integrity.TRUNCATED;
    }
  }

  synchronized Integrity integrity() {
    return integrity;
  }

  synchronized void record(Integrity verdict) throws IOException {
    integrity = verdict;
    store();
  }

  /** Records that the end of the log is missing, unless a loss is recorded already. */
  synchronized void recordTruncation() throws IOException {
    record(integrity == Integrity.INTACT ? Integrity.TRUNCATED : integrity);
  }

  /** Records that writes will be confirmed before they are synced. */
  synchronized void beginUnsyncedWrites() throws IOException {
    cache = presentCache.orElse(UNKNOWN_CACHE);
    store();
  }

  /** Records that the disk has all confirmed writes. */
  synchronized void endUnsyncedWrites() throws IOException {
    cache = ALL_SYNCED;
    store();
  }

  /**
   * Records that the page cache cannot be trusted: Linux may drop the pages that it has failed to
   * write. A short append needs no new block, and so may succeed on such a disk. It needs no sync
   * either, because the cache gets another identity if the append is lost.
   */
  synchronized void syncFailed() throws IOException {
    if (!cache.equals(ALL_SYNCED)) {
      cache += SYNC_FAILED;
      Files.writeString(file, SYNC_FAILED, ISO_8859_1, StandardOpenOption.APPEND);
    }
  }

  private void store() throws IOException {
    if (integrity == Integrity.INTACT && cache.equals(ALL_SYNCED)) {
      SyncedFiles.delete(file);
    } else {
      AtomicFile.write(file, (integrity.name() + "\n" + cache).getBytes(ISO_8859_1));
    }
  }
}
