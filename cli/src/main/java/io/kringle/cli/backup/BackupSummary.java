package io.kringle.cli.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.kringle.IdRange;
import io.kringle.cli.support.PartialReads;
import io.kringle.node.BackupVerifier;
import io.kringle.node.operations.BackupContents;
import java.util.List;
import java.util.Locale;

/** The amount of data in a backup file, as the commands print it. */
record BackupSummary(
    long records,
    long messages,
    long items,
    long blobs,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long omittedBlobs,
    long bytes,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<IdRange> missing,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> missingBlobs) {
  private static final int MAX_NAMED_BLOBS = 5;

  BackupSummary(long records, long messages, long items, long blobs, long bytes) {
    this(records, messages, items, blobs, 0, bytes, List.of(), List.of());
  }

  static BackupSummary of(BackupContents file) {
    BackupVerifier.Counts counts = file.counts();
    return new BackupSummary(
        counts.records(),
        counts.messages(),
        counts.items(),
        file.blobs(),
        file.omittedBlobs(),
        file.bytes(),
        file.missing(),
        file.missingBlobs());
  }

  String text() {
    return "%s, %s%s and %s (%s)"
            .formatted(
                count(records, "record"),
                count(messages, "message"),
                blobs == 0 ? "" : ", " + count(blobs, "blob"),
                count(items, "other item"),
                count(bytes, "byte"))
        + caveat();
  }

  boolean lacksRanges() {
    return !missing.isEmpty();
  }

  boolean isPartial() {
    return lacksRanges() || !missingBlobs.isEmpty();
  }

  /** Returns further lines that name what a partial backup lacks, or nothing. */
  String caveat() {
    String label = "\nthe backup is partial: ";
    return (lacksRanges() ? label + PartialReads.describe(missing) : "")
        + (missingBlobs.isEmpty() ? "" : label + describeMissingBlobs())
        + (omittedBlobs == 0
            ? ""
            : "\nthe backup was taken without blob content: it has only the description of "
                + count(omittedBlobs, "blob"));
  }

  private String describeMissingBlobs() {
    return "it lacks the content of %s: %s%s"
        .formatted(
            count(missingBlobs.size(), "blob"),
            String.join(", ", missingBlobs.stream().limit(MAX_NAMED_BLOBS).toList()),
            missingBlobs.size() > MAX_NAMED_BLOBS ? ", ... (see --json)" : "");
  }

  /** Returns, for example, {@code 1 record} or {@code 1,204 records}. */
  static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}
