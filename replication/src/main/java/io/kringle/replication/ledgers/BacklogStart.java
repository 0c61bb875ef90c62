package io.kringle.replication.ledgers;

import io.kringle.replication.Ledgers;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.ring.Id;
import java.util.Optional;

/**
 * The oldest held item of a ledger (an append-only log). With the head, it gives the backlog.
 *
 * @param begin the bytes appended before the item
 * @param time the arc's time of its append
 */
record BacklogStart(String ledger, String holder, long sequence, long begin, long time) {
  /** Returns empty if no item is held, or a row is corrupt. */
  static Optional<BacklogStart> read(LedgerReader reader, Id id, LedgerHead head) {
    long sequence = head.backlogFrom();
    if (sequence > head.last()) {
      return Optional.empty();
    }
    LedgerHead.Holds holds = reader.holds(id).orElse(LedgerHead.Holds.NONE);
    Optional<LedgerItems> batch = reader.items(id, head, sequence);
    return holds
        .oldest()
        .flatMap(hold ->
            batch.map(items ->
                new BacklogStart(
                    holds.ledger(),
                    hold.holder(),
                    sequence,
                    begin(items, sequence),
                    items.time())));
  }

  private static long begin(LedgerItems items, long sequence) {
    return items.begin()
        + FieldRanges.bytes(items.payloads().subList(0, (int) (sequence - items.first())));
  }

  Ledgers.Backlog backlog(LedgerHead head, long now) {
    return new Ledgers.Backlog(
        ledger,
        holder,
        head.last() + 1 - sequence,
        head.sizeFrom(sequence, begin),
        now - time,
        head.retention());
  }
}
