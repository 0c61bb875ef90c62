package io.kringle.pubsub.protocol.durable;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Optional;

/**
 * A log entry that records the progress of a durable subscription, or that another subscriber has
 * taken it over.
 *
 * @param term the sequence number of the entry by which the writer acquired the subscription;
 *     {@link #ACQUIRE} for this entry itself
 * @param offset all messages up to this one are acknowledged; {@link #DELETED} if the subscription
 *     was deleted
 * @param epoch the topic's epoch, to which the offset refers
 * @param holder the subscriber's node
 */
public record DurableEntry(long term, long offset, int epoch, Peer holder) {
  public static final long ACQUIRE = 0;
  public static final long DELETED = -1;

  private static final String BETWEEN = " ";
  private static final int PARTS = 6;

  public DurableEntry {
    Ranges.number("term", term);
    Ranges.within("offset", offset, DELETED, Ranges.MAX_NUMBER);
    Ranges.notNegative("epoch", epoch);
  }

  public Bytes encode() {
    return Bytes.utf8(
        String.join(
            BETWEEN,
            String.valueOf(term),
            String.valueOf(offset),
            holder.id().toString(),
            String.valueOf(holder.incarnation()),
            holder.endpoint().toString(),
            String.valueOf(epoch)));
  }

  /** Decodes an entry. Returns empty for malformed bytes, which a peer may have written. */
  public static Optional<DurableEntry> of(Bytes bytes) {
    String[] parts = bytes.toUtf8().split(BETWEEN, -1);
    if (parts.length != PARTS) {
      return Optional.empty();
    }
    try {
      Peer holder =
          new Peer(Id.ofHex(parts[2]), Endpoint.parse(parts[4]), Long.parseLong(parts[3]));
      return Optional.of(
          new DurableEntry(
              Long.parseLong(parts[0]),
              Long.parseLong(parts[1]),
              Integer.parseInt(parts[5]),
              holder));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
