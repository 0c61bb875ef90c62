package io.kringle.store.protocol;

import io.kringle.Names;
import io.kringle.ScanOptions;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.store.StoreConfig;
import java.util.Optional;

/**
 * Validates requests against the limits of the key-value store, such as the maximum value size.
 * {@link Records} checks keys, counts and times to live. Each check returns the violation, if any.
 */
final class StoreLimits {
  private final int maxValueBytes;

  StoreLimits(StoreConfig config) {
    this.maxValueBytes = config.maxValueBytes();
  }

  private Optional<Failure> ofValue(String key, Bytes value) {
    return value.size() <= maxValueBytes
        ? Optional.empty()
        : Optional.of(
            Failure.of(
                Failure.Kind.TOO_LARGE,
                "the value for "
                    + Names.abbreviate(key)
                    + " has "
                    + value.size()
                    + " bytes; the maximum is "
                    + maxValueBytes));
  }

  Optional<Failure> ofWrite(Write write) {
    return write
        .value()
        .flatMap(value -> ofValue(write.key(), value))
        .or(() -> ofCondition(write.condition()));
  }

  static Optional<Failure> ofCondition(WriteCondition condition) {
    return condition instanceof WriteCondition.AtVersion at && at.version() < 0
        ? invalid("a version must be at least 0, was " + at.version())
        : Optional.empty();
  }

  /** Checks the options of a scan; {@code cursor} is empty if theirs is absent or malformed. */
  static Optional<Failure> ofScan(ScanOptions options, Optional<String> cursor) {
    if (options.after().isPresent() && cursor.isEmpty()) {
      return invalid("the cursor is not valid; pass the cursor of the previous page");
    }
    int limit = options.limit();
    if (limit < 1 || limit > KeyScan.MAX_LIMIT) {
      return invalid(
          "the limit of a page must be between 1 and " + KeyScan.MAX_LIMIT + ", was " + limit);
    }
    return Optional.empty();
  }

  private static Optional<Failure> invalid(String message) {
    return Optional.of(Failure.of(Failure.Kind.INVALID, message));
  }
}
