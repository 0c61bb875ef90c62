package io.kringle.replication.ledgers;

import io.kringle.replication.Reads;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.AppliedState;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.raft.StateMachine;
import io.kringle.replication.raft.WriteBuffer;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The deterministic state machine that applies Raft log entries to ledgers (append-only logs).
 *
 * <p>As with records, the stored state may be ahead of the log that is replayed over it. A head
 * stores the index of its last change, and a replica with a head has every item that the head
 * retains: they are stored together, and a snapshot reads the items after the head. Items beyond
 * the head are rewritten identically.
 */
public final class LedgerMachine implements StateMachine {
  /** The maximum number of items that a trim removes by number, without reading their batches. */
  public static final int MAX_UNREAD = 32;

  private final WriteBuffer buffer;
  private final TrimReads trimReads;

  /** The items that an applied entry has appended to a ledger. */
  record Added(Id ledger, LedgerItems items) {}

  /** A ledger whose retention an applied entry has set, so that it may need trimming. */
  record Kept(Id ledger) {}

  public LedgerMachine(AppliedState state) {
    this.buffer = state.rows;
    this.trimReads = new TrimReads(buffer);
  }

  @Override
  public boolean apply(long index, Entry entry, Arc arc, Effects effects) {
    if (entry instanceof Entry.AddItems items) {
      Optional<List<ClientMessage.MutationReply>> replies = add(index, items, arc, effects);
      replies.ifPresent(all -> all.forEach(reply -> effects.reply(index, reply)));
      items.payloads().forEach(payload -> effects.countValue(payload.size()));
      return replies.isPresent();
    } else if (entry instanceof Entry.KeepItems keep) {
      Optional<ClientMessage.Reply> reply = keep(index, keep, arc, effects);
      reply.ifPresent(each -> effects.reply(index, each));
      return reply.isPresent();
    }
    return true;
  }

  /** Appends items; returns one reply per item, or empty without effect if data is corrupt. */
  private Optional<List<ClientMessage.MutationReply>> add(
      long index, Entry.AddItems entry, Arc arc, Effects effects) {
    Id ledger = entry.ledger();
    int count = entry.ops().size();
    if (!arc.contains(ledger)) {
      return Optional.of(Collections.nCopies(count, ClientMessage.NotLeader.UNKNOWN));
    }
    Optional<LedgerHead> found = head(ledger);
    if (found.isEmpty() || found.get().index() >= index) {
      return found.map(ahead -> Collections.nCopies(count, new ClientMessage.Dropped()));
    }

    if (!found.get().hasNext(count)) {
      return Optional.of(Collections.nCopies(count, new DataReply.NotNext()));
    }
    return append(index, entry, found.get(), effects);
  }

  private Optional<List<ClientMessage.MutationReply>> append(
      long index, Entry.AddItems entry, LedgerHead before, Effects effects) {
    Id ledger = entry.ledger();
    LedgerItems items =
        new LedgerItems(
            index, before.last() + 1, entry.ops(), entry.time(), before.total(), entry.payloads());
    LedgerHead head = before.appended(index, entry.epoch(), entry.ops().size(), items.bytes());
    if (!trim(index, ledger, head, entry.first())) {
      return Optional.empty();
    }
    buffer.put(ledger, StorageKeys.ofItem(ledger, items.first()), items);
    effects.of(Added.class).add(new Added(ledger, items));
    List<ClientMessage.MutationReply> replies = new ArrayList<>(entry.ops().size());
    for (long sequence = items.first(); sequence <= items.last(); sequence++) {
      replies.add(new DataReply.Added(sequence, 0, index));
    }
    return Optional.of(replies);
  }

  /** Applies a trim or a new retention; returns empty without effect if data is corrupt. */
  private Optional<ClientMessage.Reply> keep(
      long index, Entry.KeepItems entry, Arc arc, Effects effects) {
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
    effects.of(Kept.class).add(new Kept(ledger));
    return Optional.of(new LedgerMessage.Retained(head.retention()));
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

  @Override
  public Optional<Reads> reads(Entry entry) {
    return trimReads.of(entry);
  }
}
