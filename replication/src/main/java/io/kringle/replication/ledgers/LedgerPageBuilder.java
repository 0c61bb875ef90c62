package io.kringle.replication.ledgers;

import io.kringle.common.Bytes;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.StoredRetention;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds one page of results for a read of a ledger (an append-only log). It omits items that are
 * past retention, but still stored because others of their batch are not.
 */
final class LedgerPageBuilder {
  private static final int MAX_BYTES = 256 * 1024;

  /** The approximate size of an item in a message, without its payload. */
  private static final int OVERHEAD = 24;

  private final LedgerHead head;
  private final LedgerEpochs epochs;
  private final long now;
  private final List<Ledgers.Item> items = new ArrayList<>();
  private long first;
  private long next;
  private long bytes;
  private boolean isFull;

  LedgerPageBuilder(LedgerHead head, long after, long now, int epoch) {
    this.epochs = head.epochsIn(epoch);
    this.head = head;
    this.now = now;
    this.first = firstWorthReading(head);
    this.next = Math.max(first, after + 1);
  }

  /** The trim of a released backlog takes a while, and a page must not read all of it meanwhile. */
  private static long firstWorthReading(LedgerHead head) {
    if (!StoredRetention.limitsItems(head.retention())) {
      return head.first();
    }
    long kept = Math.min(head.last() + 1 - head.retention().items(), head.backlogFrom());
    return kept - head.first() > Records.MAX_BATCH ? kept : head.first();
  }

  long next() {
    return next;
  }

  /** Whether all items of a batch are past retention, and thus all earlier ones too. */
  boolean omits(LedgerItems some) {
    return head.isBeyond(some.last(), some.beginOfLast(), now - some.time());
  }

  /** Continues after a batch that the page {@link #omits}. */
  void skip(LedgerItems some) {
    first = some.last() + 1;
    next = first;
  }

  boolean wantsMore() {
    return !isFull && next <= head.last();
  }

  /** Adds a batch from the next item on, or nothing if the batch does not fit. */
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
        if (items.isEmpty() && head.isBeyond(sequence, begin, now - some.time())) {
          first = next;
        } else {
          items.add(new Ledgers.Item(sequence, payload, some.wallTime()));
        }
      }
      begin += payload.size();
      sequence++;
    }
    bytes = items.isEmpty() ? 0 : bytes;
  }

  Ledgers.Page build() {
    return new Ledgers.Page(first, head.last(), items, epochs);
  }
}
