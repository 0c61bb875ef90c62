package io.kringle.storage.rocks;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Determines whether a write-ahead log is corrupt, or was only torn by a crash. RocksDB cannot
 * tell: it takes a wrong length in the last block for the end of the log, and silently skips a
 * block's rest at a header of zeros.
 *
 * <p>The format is that of RocksDB's {@code db/log_format.h}: blocks of records, each with a masked
 * CRC-32C of its type and content, a length of two bytes and a type of one, and no record across
 * two blocks.
 */
final class LogScan {
  private static final int BLOCK = 32 * 1024;
  private static final int SECTOR = 512;
  private static final int HEADER = 7;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;
  private static final int MASK_DELTA = 0xa282ead8;
  private static final int MASK_ROTATION = 17;

  /** The record that begins each log, with the number, size and last sequence of the one before. */
  private static final int PREDECESSOR_BYTES = HEADER + 3 * Long.BYTES;

  private static final Pattern SHORT_LOG =
      Pattern.compile("Mismatched size of the WAL of log number (\\d+)");

  private final FileChannel log;
  private final long size;
  private final CRC32C checksum = new CRC32C();

  /** The block that was read last. A log may be larger than the heap. */
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK).order(ByteOrder.LITTLE_ENDIAN);

  private LogScan(FileChannel log) throws IOException {
    this.log = log;
    this.size = log.size();
  }

  /** The ways in which a record can be unreadable. */
  enum Kind {
    /** The file ends within the record, so no sync has covered it. */
    SHORT,
    /** The file has grown, but its sectors were never written, from this record to the end. */
    BLANK,
    /**
     * A sector of the record is blank although later ones are not, or the record is the last one. A
     * power failure does that to unsynced records, but a faulty disk may do it to synced ones.
     */
    TORN,
    /** The record has changed, and readable ones follow. */
    CORRUPT
  }

  /** The first unreadable record of a log. */
  record Flaw(Path log, long offset, Kind kind) {
    String describe() {
      return "%s is corrupt at byte %d".formatted(log.getFileName(), offset);
    }
  }

  /** Scans the newest write-ahead log of a directory. */
  static Optional<Flaw> scanLast(Path directory) throws IOException {
    List<Path> logs = logs(directory);
    return logs.isEmpty() ? Optional.empty() : scan(logs.getLast());
  }

  /** Returns the first flaw in the write-ahead logs of a directory, except for a torn tail. */
  static Optional<Flaw> findDamage(Path directory) throws IOException {
    List<Path> logs = logs(directory);
    for (Path earlier : logs.subList(0, Math.max(0, logs.size() - 1))) {
      Optional<Flaw> flaw = scan(earlier);
      if (flaw.isPresent()) {
        return flaw;
      }
    }
    return scanLast(directory).filter(flaw -> flaw.kind() == Kind.CORRUPT);
  }

  private static Optional<Flaw> scan(Path file) throws IOException {
    try (FileChannel log = FileChannel.open(file)) {
      LogScan scan = new LogScan(log);
      for (long start = 0; start < scan.size; start += BLOCK) {
        scan.read(start);
        int bad = scan.firstBad();
        if (bad < scan.block.limit()) {
          return Optional.of(new Flaw(file, start + bad, scan.classify(start, bad)));
        }
      }
      return Optional.empty();
    }
  }

  /**
   * Deletes the logs after one that an error reports as too short, if they hold no writes. After a
   * failed write, RocksDB begins a new log that counts the failed bytes in its predecessor, which
   * is really the last log, with a truncated tail.
   *
   * @return whether any log was deleted
   */
  static boolean dropEmptySuccessors(Path directory, String error) throws IOException {
    Matcher shortLog = SHORT_LOG.matcher(error);
    if (!shortLog.find()) {
      return false;
    }
    long number = Long.parseLong(shortLog.group(1));
    List<Path> later = logs(directory).stream().filter(log -> number(log) > number).toList();
    for (Path each : later) {
      if (Files.size(each) > PREDECESSOR_BYTES) {
        return false;
      }
    }
    // The newest goes first, so that a crash leaves no gap.
    for (int i = later.size() - 1; i >= 0; i--) {
      Files.delete(later.get(i));
    }
    return !later.isEmpty();
  }

  private static long number(Path log) {
    return Long.parseLong(log.getFileName().toString().replace(".log", ""));
  }

  /** Lists the write-ahead logs of a directory, oldest first. */
  static List<Path> logs(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
          .sorted()
          .toList();
    }
  }

  private void read(long start) throws IOException {
    block.clear().limit((int) Math.min(BLOCK, size - start));
    while (block.hasRemaining()) {
      if (log.read(block, start + block.position()) < 0) {
        throw new EOFException("a write-ahead log has shrunk while it was read");
      }
    }
  }

  /** Returns the offset of the block's first invalid record, or the end of the block. */
  private int firstBad() {
    int at = 0;
    while (isRecord(at)) {
      at += HEADER + length(at);
    }
    return BLOCK - at < HEADER ? block.limit() : at;
  }

  /** Looks for records at every later offset of the same block, and at the start of later ones. */
  private Kind classify(long start, int bad) throws IOException {
    int limit = block.limit();
    int end = bad + HEADER + (bad + HEADER <= limit ? length(bad) : 0);
    boolean isShort = end > limit && limit < BLOCK;
    int blank = firstBlankSector(bad, Math.min(end, limit));
    boolean hasBlankSector = blank < Math.min(end, limit);
    boolean isRestBlank = hasBlankSector && isZero(blank, limit);
    boolean hasLaterRecord = IntStream.range(bad + 1, limit).anyMatch(this::isRecord);
    for (long next = start + BLOCK; next < size && !hasLaterRecord; next += BLOCK) {
      read(next);
      hasLaterRecord = isRecord(0);
      isRestBlank &= isZero(0, block.limit());
    }
    if (hasLaterRecord) {
      return hasBlankSector ? Kind.TORN : Kind.CORRUPT;
    }
    if (isShort) {
      return Kind.SHORT;
    }
    return isRestBlank ? Kind.BLANK : Kind.TORN;
  }

  /**
   * Returns the first offset from which a sector holds only zeros, or at least {@code to}. A disk
   * writes whole sectors in any order (compare {@code isTornEntry} in etcd). The first sector may
   * have been written before it was full.
   */
  private int firstBlankSector(int from, int to) {
    int at = from;
    while (at < to) {
      int next = at - at % SECTOR + SECTOR;
      if (isZero(at, Math.min(next, block.limit()))) {
        break;
      }
      at = next;
    }
    return at;
  }

  private boolean isZero(int from, int to) {
    return IntStream.range(from, to).allMatch(at -> block.get(at) == 0);
  }

  private int length(int at) {
    return Short.toUnsignedInt(block.getShort(at + LENGTH_AT));
  }

  private boolean isRecord(int at) {
    int available = block.limit() - at - HEADER;
    if (available < 0 || length(at) > available || block.get(at + TYPE_AT) == 0) {
      return false;
    }
    checksum.reset();
    checksum.update(block.array(), at + TYPE_AT, 1 + length(at));
    int plain = (int) checksum.getValue();
    return block.getInt(at) == Integer.rotateLeft(plain, MASK_ROTATION) + MASK_DELTA;
  }
}
