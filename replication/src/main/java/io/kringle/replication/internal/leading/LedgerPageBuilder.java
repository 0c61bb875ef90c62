package io.kringle.replication.internal.leading;

import io.kringle.Retention;
import io.kringle.replication.Ledgers;
import io.kringle.replication.messages.LedgerHead;
import io.kringle.replication.messages.LedgerItems;
import io.kringle.ring.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A page of a ledger as it is filled. Items that are stored although they are beyond the ledger's
 * retention, because others that were appended with them are not, are left out.
 */
final class LedgerPageBuilder {
  private static final int MAX_BYTES = 256 * 1024;

  /** What an item costs in a message besides its payload, about. */
  private static final int OVERHEAD = 16;

  private final LedgerHead head;
  private final long now;
  private final List<Ledgers.Item> items = new ArrayList<>();
  private long first;
  private long next;
  private long bytes;
  private boolean isFull;

  /**
   * An empty page.
   *
   * @param after the number after which it begins, if such old items are kept
   * @param now the time of the arc's clock
   */
  LedgerPageBuilder(LedgerHead head, long after, long now) {
    this.head = head;
    this.now = now;
    this.first = head.first();
    this.next = Math.max(head.first(), after + 1);
  }

  /** The number of the item that comes next. */
  long next() {
    return next;
  }

  boolean wantsMore() {
    return !isFull && next <= head.last();
  }

  /** Adds items from the next one on, all of them or, if they do not fit, none. */
  void add(LedgerItems some) {
    long size = some.bytes() + (long) OVERHEAD * some.ops().size();
    if (!items.isEmpty() && bytes + size > MAX_BYTES) {
      isFull = true;
      return;
    }
    bytes += size;
    long begin = some.begin();
    long sequence = some.first();
    for (Bytes payload : some.payloads()) {
      if (sequence == next) {
        next++;
        if (items.isEmpty() && isBeyond(sequence, begin, some.time())) {
          first = next;
        } else {
          items.add(new Ledgers.Item(sequence, payload));
        }
      }
      begin += payload.size();
      sequence++;
    }
    bytes = items.isEmpty() ? 0 : bytes;
  }

  private boolean isBeyond(long sequence, long begin, long time) {
    Retention bounds = head.retention();
    return head.last() - sequence >= bounds.items()
        || (head.total() - begin > bounds.bytes() && sequence != head.last())
        || now - time > bounds.age().toMillis();
  }

  Ledgers.Page build() {
    return new Ledgers.Page(first, head.last(), items);
  }
}
