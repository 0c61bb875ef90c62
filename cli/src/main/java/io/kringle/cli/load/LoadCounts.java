package io.kringle.cli.load;

import io.kringle.common.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the rows of a bulk load by state, and lists the refused ones. Thread-safe. */
public final class LoadCounts {
  private static final int MAX_REFUSALS = 1_000;

  private final List<Refusal> refusals = new ArrayList<>();
  private final Occurrences keys = new Occurrences();
  private final MessageDigest sha256 = Sha256.newDigest();
  private long overwritten;
  private boolean hasTooManyKeys;

  final AtomicLong read = new AtomicLong();
  final AtomicLong stored = new AtomicLong();
  final AtomicLong refused = new AtomicLong();
  final AtomicLong skipped = new AtomicLong();
  final AtomicLong retried = new AtomicLong();

  /** The stored rows that did not exist before. */
  final AtomicLong created = new AtomicLong();

  /** A row that was not stored. */
  record Refusal(long line, String reason, long rows) {}

  synchronized void refuse(long line, String reason, long rows) {
    refused.addAndGet(rows);
    if (refusals.size() < MAX_REFUSALS) {
      refusals.add(new Refusal(line, reason, rows));
    }
  }

  /** Notes the key of a stored row. */
  synchronized void wrote(String key) {
    int count =
        keys.add(ByteBuffer.wrap(sha256.digest(key.getBytes(StandardCharsets.UTF_8))).getLong());
    overwritten += count > 1 ? 1 : 0;
    hasTooManyKeys |= count == 0;
  }

  /** Returns the number of rows that have replaced an earlier row of the input. */
  synchronized long overwritten() {
    return overwritten;
  }

  /** Whether {@link #overwritten} is a lower bound. */
  synchronized boolean hasTooManyKeys() {
    return hasTooManyKeys;
  }

  /** Returns the first {@value #MAX_REFUSALS} refused rows, sorted by line. */
  public synchronized List<Refusal> refusals() {
    return refusals.stream().sorted(Comparator.comparingLong(Refusal::line)).toList();
  }

  public long stored() {
    return stored.get();
  }

  public long refused() {
    return refused.get();
  }

  /** Returns the fraction of the rows read so far that are stored or refused. */
  double fraction() {
    return (double) (stored() + refused()) / Math.max(1, read.get());
  }
}
