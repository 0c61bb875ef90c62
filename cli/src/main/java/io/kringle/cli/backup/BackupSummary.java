package io.kringle.cli.backup;

import io.kringle.node.BackupVerifier;
import java.util.Locale;

/** The amount of data in a backup file, as the commands print it. */
record BackupSummary(long records, long messages, long items, long blobs, long bytes) {
  static BackupSummary of(BackupVerifier.Counts counts, long blobs, long bytes) {
    return new BackupSummary(counts.records(), counts.messages(), counts.items(), blobs, bytes);
  }

  String text() {
    return "%s, %s%s and %s (%s)"
        .formatted(
            count(records, "record"),
            count(messages, "message"),
            blobs == 0 ? "" : ", " + count(blobs, "blob"),
            count(items, "other item"),
            count(bytes, "byte"));
  }

  /** Returns, for example, {@code 1 record} or {@code 1,204 records}. */
  static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
