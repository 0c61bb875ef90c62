package io.kringle.storage.rocks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Determines whether a write-ahead log is corrupt, or was only truncated by a crash. In a damaged
 * log, later records can still be read behind an unreadable one. RocksDB itself skips the rest of a
 * block (32 KiB) at the first record with a wrong checksum.
 *
 * <p>The format is that of RocksDB's {@code db/log_format.h}: blocks of records, each with a masked
 * CRC-32C of its type and content, a length of two bytes and a type of one, and no record across
 * two blocks.
 */
final class LogScan {
  private static final int BLOCK = 32 * 1024;
  private static final int HEADER = 7;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;
  private static final int MASK_DELTA = 0xa282ead8;
  private static final int MASK_ROTATION = 17;

  /** The record that begins each log, with the number, size and last sequence of the one before. */
  private static final int PREDECESSOR_BYTES = HEADER + 3 * Long.BYTES;

  private static final Pattern SHORT_LOG =
      Pattern.compile("Mismatched size of the WAL of log number (\\d+)");

  private final ByteBuffer log;
  private final CRC32C checksum = new CRC32C();

  private LogScan(byte[] log) {
    this.log = ByteBuffer.wrap(log).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** The result of a scan: whether the last log ends mid-record, and where a log is corrupt. */
  record ScanResult(boolean isTorn, Optional<String> damage) {}

  /** Scans all write-ahead logs of a directory. */
  static ScanResult scanDirectory(Path directory) throws IOException {
    List<Path> logs = logs(directory);
    boolean isTorn = false;
    for (Path each : logs) {
      LogScan scan = new LogScan(Files.readAllBytes(each));
      int bad = scan.firstBad();
      boolean isLast = each.equals(logs.get(logs.size() - 1));
      isTorn = bad < scan.log.limit();
      if (isTorn && (!isLast || scan.hasRecordAfter(bad))) {
        String position = "%s is corrupt at byte %d".formatted(each.getFileName(), bad);
        return new ScanResult(false, Optional.of(position));
      }
    }
    return new ScanResult(isTorn, Optional.empty());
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

  /** Returns the offset of the first invalid record, or the end of the log. */
  private int firstBad() {
    int at = 0;
    while (at < log.limit()) {
      int leftInBlock = BLOCK - at % BLOCK;
      if (leftInBlock < HEADER) {
        at += leftInBlock;
      } else if (isRecord(at)) {
        at += HEADER + length(at);
      } else {
        return isZero(at) ? log.limit() : at;
      }
    }
    return log.limit();
  }

  /** Whether the rest of the log is preallocated space that was never written. */
  private boolean isZero(int from) {
    for (int at = from; at < log.limit(); at++) {
      if (log.get(at) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Tries every offset in the same block, but only the start of each later block. */
  private boolean hasRecordAfter(int bad) {
    int nextBlock = bad - bad % BLOCK + BLOCK;
    for (int at = bad + 1; at < Math.min(nextBlock, log.limit()); at++) {
      if (isRecord(at)) {
        return true;
      }
    }
    for (int at = nextBlock; at < log.limit(); at += BLOCK) {
      if (isRecord(at)) {
        return true;
      }
    }
    return false;
  }

  private int length(int at) {
    return Short.toUnsignedInt(log.getShort(at + LENGTH_AT));
  }

  private boolean isRecord(int at) {
    int available = Math.min(log.limit() - at, BLOCK - at % BLOCK) - HEADER;
    if (available < 0 || length(at) > available || log.get(at + TYPE_AT) == 0) {
      return false;
    }
    checksum.reset();
    checksum.update(log.array(), at + TYPE_AT, 1 + length(at));
    int plain = (int) checksum.getValue();
    return log.getInt(at) == Integer.rotateLeft(plain, MASK_ROTATION) + MASK_DELTA;
  }
}
