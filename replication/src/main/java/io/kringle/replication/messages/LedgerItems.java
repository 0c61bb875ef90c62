package io.kringle.replication.messages;

import io.kringle.ring.Bytes;
import java.util.List;

/**
 * Items of a ledger that one entry of the log has appended. They are stored together, in the place
 * of the first, and they go together.
 *
 * @param first the number of the first item; the others have the numbers after it
 * @param ops by which they were appended, one for each payload
 * @param time of the arc's clock then
 * @param begin bytes of payload that were appended before them
 */
public record LedgerItems(
    long index, long first, List<OpId> ops, long time, long begin, List<Bytes> payloads)
    implements Stored {
  /** Copies the lists. */
  public LedgerItems {
    ops = List.copyOf(ops);
    payloads = List.copyOf(payloads);
    FieldRanges.items(ops, payloads);
  }

  /** The number of the last item. */
  public long last() {
    return first + payloads.size() - 1;
  }

  /** Bytes of their payloads. */
  public long bytes() {
    long bytes = 0;
    for (Bytes payload : payloads) {
      bytes += payload.size();
    }
    return bytes;
  }
}
