package io.kringle.cli.backup;

import io.kringle.node.BackupVerifier;
import java.util.Locale;

/** The amount of data in a backup file, as the commands print it. */
record BackupSummary(long records, long messages, long items, long bytes) {
  static BackupSummary of(BackupVerifier.Counts counts, long bytes) {
    return new BackupSummary(counts.records(), counts.messages(), counts.items(), bytes);
  }

  String text() {
    return String.format(
        Locale.ROOT,
        "%,d records, %,d messages and %,d other items (%,d bytes)",
        records,
        messages,
        items,
        bytes);
  }
}
