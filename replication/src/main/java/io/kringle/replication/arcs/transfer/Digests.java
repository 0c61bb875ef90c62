package io.kringle.replication.arcs.transfer;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Hashes the records of a key range (arc), so that replicas can be compared (anti-entropy). The arc
 * is divided into 33 to 64 equal parts, and each digest is the sum of the record hashes in one
 * part. A difference identifies the part to repair.
 */
public final class Digests {
  /** The digest of a part with a corrupt record. */
  public static final long DAMAGED = -1;

  private static final int BITS_OF_PART = 6;

  private final Arc arc;

  /** A part is 2<sup>{@code shift} + 96</sup> ids wide. */
  private final int shift;

  private final long[] sums;

  public Digests(Arc arc) {
    this.arc = arc;
    long length = arc.isCircle() ? -1 : arc.to().minus(arc.from()).high();
    this.shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(length) - BITS_OF_PART);
    this.sums = new long[1 + (int) (length >>> shift)];
  }

  /** Adds a record of the arc; the order does not matter. */
  public void add(ArcStorage.StoredRecord item) {
    int part = (int) (item.id().minus(arc.from()).high() >>> shift);
    if (!RecordChecksum.isIntact(item.record())) {
      sums[part] = DAMAGED;
    } else if (sums[part] != DAMAGED) {
      sums[part] += hash(item);
    }
  }

  /** Returns the first eight bytes of the SHA-1 (FIPS 180-4) of key, a zero byte, and record. */
  private static long hash(ArcStorage.StoredRecord item) {
    byte[] key = item.key().getBytes(StandardCharsets.UTF_8);
    byte[] record = item.record().array();
    byte[] all = Arrays.copyOf(key, key.length + 1 + record.length);
    System.arraycopy(record, 0, all, key.length + 1, record.length);
    return Id.hash(all).high();
  }

  public List<Long> sums() {
    return Arrays.stream(sums).boxed().toList();
  }

  /** Returns the range of a part. */
  public Arc part(int number) {
    return new Arc(border(number), number + 1 == sums.length ? arc.to() : border(number + 1));
  }

  private Id border(int number) {
    return arc.from().plus(Id.fromWords((long) number << shift, 0, 0));
  }
}
