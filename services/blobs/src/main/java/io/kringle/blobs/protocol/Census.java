package io.kringle.blobs.protocol;

import io.kringle.Finding;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.node.spi.HealthReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Counts the blobs that are unavailable or have too few copies, for health and metrics. It is
 * computed for each query, and counts only confirmed copies, so that it is never better than the
 * leader's knowledge.
 */
final class Census {
  private final List<BlobId> withoutCopy = new ArrayList<>();
  private final List<BlobId> withTooFew = new ArrayList<>();
  private final List<BlobId> withOnlyOne = new ArrayList<>();

  /** The blobs that have a copy on each member, but had more before the ring shrank. */
  private final List<BlobId> reduced = new ArrayList<>();

  private final int members;

  /** Starts an empty census in a ring with this number of members. */
  Census(int members) {
    this.members = Math.max(1, members);
  }

  /** Adds a blob that has the only copy that it wants. */
  void addSingle(BlobId id) {
    withOnlyOne.add(id);
  }

  void add(Entry entry, CopyPlacement placement) {
    int confirmed = placement.confirmedCopies(entry);
    if (confirmed == 0 && placement.isUnavailable(entry)) {
      withoutCopy.add(entry.id());
    } else if (confirmed < Math.min(entry.copies(), members)) {
      withTooFew.add(entry.id());
    } else if (confirmed == 1) {
      withOnlyOne.add(entry.id());
    } else if (confirmed < Math.min(entry.copies(), entry.holders().size())) {
      reduced.add(entry.id());
    }
  }

  int underReplicated() {
    return withoutCopy.size() + withTooFew.size();
  }

  int unavailable() {
    return withoutCopy.size();
  }

  void report(HealthReport report) {
    describe(
        withoutCopy,
        "without a reachable copy",
        "start their holders; if those are lost, put the blobs again or delete them",
        text -> report.problem(Finding.BLOB_UNREACHABLE, text));
    describe(
        withTooFew,
        "with too few confirmed copies",
        "if this lasts, start their holders, or add nodes or disk space",
        text -> report.risk(Finding.BLOB_COPIES_MISSING, text));
    describe(
        withOnlyOne,
        "with only one copy",
        "add nodes, or put them again with --copies 2 or more, or delete them",
        text -> report.lastingRisk(Finding.BLOB_SINGLE_COPY, text));
    describe(
        reduced,
        "that want more copies than nodes remain",
        "add nodes",
        text -> report.warning(Finding.BLOB_COPIES_REDUCED, text));
  }

  private static void describe(
      List<BlobId> blobs, String condition, String remedy, Consumer<String> out) {
    if (!blobs.isEmpty()) {
      out.accept(
          "blobs %s: %d, such as %s; %s".formatted(condition, blobs.size(), blobs.get(0), remedy));
    }
  }
}
