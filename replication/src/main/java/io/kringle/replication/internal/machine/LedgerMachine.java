package io.kringle.replication.internal.machine;

import io.kringle.replication.messages.BackupMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The deterministic state machine that applies Raft log entries to ledgers (append-only logs).
 *
 * <p>As with records, the stored state may be ahead of the log that is replayed over it. A head
 * stores the index of its last change, and a replica with a head has every item that the head
 * retains: they are stored together, and a snapshot reads the items after the head. Items beyond
 * the head are rewritten identically.
 */
public final class LedgerMachine {
  /** The maximum number of items that a trim removes by number, without reading their batches. */
  public static final int MAX_UNREAD = 32;

  private final WriteBuffer buffer;
  private List<Added> added = new ArrayList<>();
  private Set<Id> kept = new LinkedHashSet<>();

  /** The items that an applied entry has appended to a ledger. */
  public record Added(Id ledger, LedgerItems items) {}

  LedgerMachine(WriteBuffer buffer) {
    this.buffer = buffer;
  }

  /** Appends items; returns one reply per item, or empty without effect if data is corrupt. */
  public Optional<List<ClientMessage.MutationReply>> apply(
      long index, Entry.AddItems entry, Arc arc) {
    Id ledger = entry.ledger();
    int count = entry.ops().size();
    if (!arc.contains(ledger)) {
      return Optional.of(Collections.nCopies(count, ClientMessage.NotLeader.UNKNOWN));
    }
    Optional<LedgerHead> found = head(ledger);
    if (found.isEmpty() || found.get().index() >= index) {
      return found.map(ahead -> Collections.nCopies(count, new ClientMessage.Dropped()));
    }
    boolean isNext =
        entry.at() == LedgerMessage.Add.ANYWHERE || entry.at() == found.get().last() + 1;
    if (!found.get().hasNext(count) || !isNext) {
      return Optional.of(Collections.nCopies(count, new LedgerMessage.NotNext()));
    }
    return append(index, entry, found.get());
  }

  private Optional<List<ClientMessage.MutationReply>> append(
      long index, Entry.AddItems entry, LedgerHead before) {
    Id ledger = entry.ledger();
    LedgerItems items =
        new LedgerItems(
            index, before.last() + 1, entry.ops(), entry.time(), before.total(), entry.payloads());
    LedgerHead head = before.appended(index, entry.epoch(), entry.ops().size(), items.bytes());
    if (!trim(index, ledger, head, entry.first())) {
      return Optional.empty();
    }
    buffer.put(ledger, StorageKeys.ofItem(ledger, items.first()), items);
    added.add(new Added(ledger, items));
    List<ClientMessage.MutationReply> replies = new ArrayList<>(entry.ops().size());
    for (long sequence = items.first(); sequence <= items.last(); sequence++) {
      replies.add(new LedgerMessage.Added(sequence, 0, index));
    }
    return Optional.of(replies);
  }

  /** Applies a trim or a new retention; returns empty without effect if data is corrupt. */
  public Optional<ClientMessage.Reply> apply(long index, Entry.KeepItems entry, Arc arc) {
    Id ledger = entry.ledger();
    if (!arc.contains(ledger)) {
      return Optional.of(ClientMessage.NotLeader.UNKNOWN);
    }
    Optional<LedgerHead> found = head(ledger);
    if (found.isEmpty() || found.get().index() >= index) {
      return found.map(ahead -> new ClientMessage.Dropped());
    }
    LedgerHead before = found.get();
    LedgerHead head = before.keeping(index, entry.retention().orElse(before.retention()));
    if (!trim(index, ledger, head, entry.first())) {
      return Optional.empty();
    }
    kept.add(ledger);
    return Optional.of(new LedgerMessage.Retained(head.retention()));
  }

  /**
   * Stores a head or a batch of a backup; returns false if the stored head is corrupt. They arrive
   * in any order, so no ledger may be read until the restore is finished.
   */
  boolean restore(long index, Id ledger, BackupMessage.Row row) {
    Optional<LedgerHead> found = head(ledger);
    if (found.isPresent() && found.get().index() < index) {
      if (row.value() instanceof LedgerItems items) {
        buffer.put(ledger, row.key(), items.at(index, items.time()));
      } else if (row.value() instanceof LedgerHead head) {
        buffer.put(
            ledger,
            row.key(),
            new LedgerHead(
                index,
                head.first(),
                head.last(),
                head.total(),
                0,
                head.retention(),
                head.epochs()));
      }
    }
    return found.isPresent();
  }

  private Optional<LedgerHead> head(Id ledger) {
    return buffer.find(LedgerHead.class, ledger, StorageKeys.ofLedger(ledger)).or(LedgerHead.NONE);
  }

  /**
   * Drops the whole batches before {@code first}, and stores the head. Returns false without effect
   * if a batch is corrupt.
   */
  private boolean trim(long index, Id ledger, LedgerHead head, long first) {
    long end = first > head.last() ? head.last() + 1 : first;
    if (end <= head.first()) {
      buffer.put(ledger, StorageKeys.ofLedger(ledger), head);
      return true;
    }
    List<String> gone = new ArrayList<>();
    long forgotten = index;
    long next = head.first();
    if (mayTrimUnread(end - next) && isStart(ledger, end - 1)) {
      // The new head depends on the last batch alone, and removing an absent row has no effect.
      for (; next < end - 1; next++) {
        gone.add(StorageKeys.ofItem(ledger, next));
      }
    }
    while (next < end) {
      String position = StorageKeys.ofItem(ledger, next);
      WriteBuffer.Found<LedgerItems> found = buffer.find(LedgerItems.class, ledger, position);
      if (found.isDamaged()) {
        return false;
      }
      // The batch is missing if a later, unapplied entry drops it; this entry's index then
      // suffices.
      forgotten = found.value().map(LedgerItems::index).orElse(index);
      next = found.value().map(LedgerItems::last).orElse(next) + 1;
      gone.add(position);
    }
    gone.forEach(position -> buffer.remove(ledger, position));
    buffer.put(ledger, StorageKeys.ofLedger(ledger), head.trimmed(index, next, forgotten));
    return true;
  }

  /** Whether a trim of this many items is worth, and allowed, to read only its last batch. */
  static boolean mayTrimUnread(long items) {
    return items > 2 && items <= MAX_UNREAD;
  }

  /** Whether a batch starts at an item. */
  private boolean isStart(Id ledger, long item) {
    return buffer
        .find(LedgerItems.class, ledger, StorageKeys.ofItem(ledger, item))
        .value()
        .isPresent();
  }

  /** Moves the ledger changes since the last call into the arguments. */
  public void drain(List<Added> items, Set<Id> others) {
    items.addAll(added);
    others.addAll(kept);
    added = new ArrayList<>();
    kept = new LinkedHashSet<>();
  }
}
