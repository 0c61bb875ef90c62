package io.kringle.replication.internal.leading;

import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.machine.WriteBuffer;
import io.kringle.replication.messages.LedgerHead;
import io.kringle.replication.messages.LedgerItems;
import io.kringle.replication.messages.StorageKeys;
import io.kringle.ring.Id;
import java.util.Optional;

/** The ledgers of one replica, as they are applied. Damaged items are repaired, and not told. */
public final class LedgerReader {
  private final Replica replica;

  public LedgerReader(Replica replica) {
    this.replica = replica;
  }

  /** The last log entry that everything here is as of, at the least. */
  long applied() {
    return replica.known();
  }

  /** Empty if it is damaged. */
  Optional<LedgerHead> head(Id ledger) {
    return sound(
        ledger,
        new WriteBuffer(replica.node.storage, replica.node.codec)
            .stored(LedgerHead.class, ledger, StorageKeys.ofLedger(ledger))
            .or(LedgerHead.NONE));
  }

  /**
   * An item that is kept, and those that were appended with it; empty if it is damaged. They lie in
   * the place of the first, which is the item itself unless a reader begins in their midst.
   */
  Optional<LedgerItems> items(Id ledger, LedgerHead head, long sequence) {
    WriteBuffer stored = new WriteBuffer(replica.node.storage, replica.node.codec);
    long lowest = Math.max(head.first(), sequence - Records.MAX_BATCH);
    Optional<LedgerItems> found = Optional.empty();
    boolean isDamaged = false;
    for (long first = sequence; first >= lowest && found.isEmpty() && !isDamaged; first--) {
      WriteBuffer.Found<LedgerItems> here =
          stored.stored(LedgerItems.class, ledger, StorageKeys.ofItem(ledger, first));
      isDamaged = here.isDamaged();
      found = here.value();
    }
    return sound(ledger, found.filter(items -> items.last() >= sequence));
  }

  private <T> Optional<T> sound(Id ledger, Optional<T> found) {
    if (found.isEmpty()) {
      replica.damaged(ledger);
    }
    return found;
  }

  /** Some items, none of them beyond what is to be kept; empty if something is damaged. */
  public Optional<Ledgers.Page> page(Id ledger, long after) {
    Optional<LedgerHead> found = head(ledger);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    LedgerHead head = found.get();
    LedgerPageBuilder page =
        new LedgerPageBuilder(head, Math.min(after, head.last()), replica.clock.now());
    while (page.wantsMore()) {
      Optional<LedgerItems> items = items(ledger, head, page.next());
      if (items.isEmpty()) {
        return Optional.empty();
      }
      page.add(items.get());
    }
    return Optional.of(page.build());
  }
}
