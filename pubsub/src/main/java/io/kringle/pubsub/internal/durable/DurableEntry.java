package io.kringle.pubsub.internal.durable;

import io.kringle.ring.Bytes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Ranges;
import java.util.Optional;

/**
 * One item of the ledger in which a durable subscription has its place.
 *
 * @param term number of the item by which the writer took the subscription over; {@link #ACQUIRE}:
 *     this very item
 * @param place the subscriber is done with all messages up to this one; {@link #DELETED}: there is
 *     no such subscription any more
 * @param holder the node that the subscriber is on
 */
public record DurableEntry(long term, long place, Peer holder) {
  public static final long ACQUIRE = 0;
  public static final long DELETED = -1;

  private static final String BETWEEN = " ";
  private static final int PARTS = 5;

  /** Checks the ranges. */
  public DurableEntry {
    Ranges.number("term", term);
    Ranges.within("place", place, DELETED, Ranges.MAX_NUMBER);
  }

  public Bytes encode() {
    return Bytes.utf8(
        String.join(
            BETWEEN,
            String.valueOf(term),
            String.valueOf(place),
            holder.id().toString(),
            String.valueOf(holder.incarnation()),
            holder.endpoint().toString()));
  }

  /** Reads what {@link #encode} wrote; empty if it is something else, as a peer may send. */
  public static Optional<DurableEntry> of(Bytes bytes) {
    String[] parts = bytes.toUtf8().split(BETWEEN, -1);
    if (parts.length != PARTS) {
      return Optional.empty();
    }
    try {
      Peer holder =
          new Peer(Id.ofHex(parts[2]), Endpoint.parse(parts[4]), Long.parseLong(parts[3]));
      return Optional.of(
          new DurableEntry(Long.parseLong(parts[0]), Long.parseLong(parts[1]), holder));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
