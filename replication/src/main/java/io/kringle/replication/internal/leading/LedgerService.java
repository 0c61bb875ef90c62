package io.kringle.replication.internal.leading;

import static java.util.Objects.requireNonNull;

import io.kringle.common.Bytes;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.Ledgers;
import io.kringle.replication.StorageReader;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.machine.LedgerMachine;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves append-only logs at the leader: deduplicates and appends items, and trims the oldest. It
 * caches the state of at most {@value #MAX_OPEN} ledgers, and rebuilds that state from their items.
 */
final class LedgerService {
  private static final int MAX_OPEN = 1_024;

  /** The approximate size of a further item in an entry, without its payload. */
  private static final int ENVELOPE = 32;

  /** The cache is measured once in this many additions, as that visits each ledger. */
  private static final int MEASURE_INTERVAL = 64;

  private final Replica replica;
  private final Proposals proposals;
  private final LedgerReader reader;

  /** The recently used ledgers, in access order. */
  private final Map<Id, OpenLedger> open = new LinkedHashMap<>(16, 0.75f, true);

  /** The latest expiry time of the ledgers that were evicted from the cache. */
  private long evictedExpireAt;

  private final LeaderMemory.Account account;
  private long additions;

  LedgerService(Replica replica, Proposals proposals) {
    this.replica = replica;
    this.proposals = proposals;
    this.reader = new LedgerReader(replica);
    this.account =
        replica.node.leaderMemory.openCache(
            () -> open.values().stream().mapToLong(OpenLedger::heapBytes).sum(),
            () -> evictDownTo(open.size() / 2));
  }

  /** Releases the cache at the end of the term. */
  void end() {
    account.close();
  }

  /** Reads what adding some items will read; for none, what {@link #trim} will. */
  void dryRun(StorageReader source, Id id, int items, int bytes) {
    LedgerReader dryRun = LedgerReader.dryRun(replica, source);
    Optional.ofNullable(open.get(id))
        .map(known -> known.copy(dryRun))
        .or(() -> OpenLedger.read(dryRun, id))
        .ifPresent(ledger -> ledger.firstToKeep(replica.clock.now(), items, bytes));
  }

  /** Appends the new items in one entry; replies as {@link AppendReplies} does. */
  void add(LedgerMessage.Add add, Consumer<ClientMessage.Reply> done) {
    Id id = add.ledger();
    int envelopes = ENVELOPE * (add.ops().size() - 1);
    Optional<OpenLedger> found =
        proposals.isTooLarge(add.bytes() + envelopes) ? Optional.empty() : find(id);
    if (found.isEmpty()) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    AppendReplies replies = new AppendReplies(add.ops().size(), done);
    Map<OpId, Consumer<ClientMessage.Reply>> operations = new LinkedHashMap<>();
    List<Bytes> payloads = new ArrayList<>(add.ops().size());
    for (int i = 0; i < add.ops().size(); i++) {
      int position = i;
      OpId op = add.ops().get(i);
      Consumer<ClientMessage.Reply> callback = reply -> replies.take(position, reply);
      if (operations.containsKey(op)) {
        operations.merge(op, callback, Consumer::andThen);
      } else if (!proposals.takeOver(op, Entry.AddItems.class, id, callback)
          && isNew(op, id, found.get(), add.born(), callback)) {
        operations.put(op, callback);
        payloads.add(add.payloads().get(i));
      }
    }
    if (++additions % MEASURE_INTERVAL == 0) {
      account.touch();
    }
    if (!operations.isEmpty()) {
      propose(add, found.get(), operations, payloads);
    }
  }

  private void propose(
      LedgerMessage.Add add,
      OpenLedger ledger,
      Map<OpId, Consumer<ClientMessage.Reply>> operations,
      List<Bytes> payloads) {
    long now = replica.clock.now();
    int bytes = FieldRanges.bytes(payloads);
    long first = ledger.firstToKeep(now, payloads.size(), bytes);
    List<OpId> ops = List.copyOf(operations.keySet());
    Entry entry =
        new Entry.AddItems(
            replica.term(),
            add.ledger(),
            ops,
            payloads,
            add.at(),
            now,
            first,
            replica.recoveries());
    if (proposals.propose(entry, add.token(), operations)) {
      ledger.proposed(replica.log.last(), payloads.size(), bytes, first);
    }
  }

  /** Whether an item is new. If it is or may be a duplicate, {@code done} gets the reply. */
  private boolean isNew(
      OpId op, Id id, OpenLedger ledger, long born, Consumer<ClientMessage.Reply> done) {
    Optional<Long> earlier = ledger.sequenceOf(op);
    if (earlier.isPresent()) {
      int audience = replica.node.ledgerListeners.audience(id);
      done.accept(new LedgerMessage.Added(earlier.get(), audience, replica.known()));
      return false;
    }
    if (ledger.mayForget(born)) {
      done.accept(new RecordMessage.Forgotten(replica.known()));
      return false;
    }
    return true;
  }

  void retain(LedgerMessage.Retain retain, Consumer<ClientMessage.Reply> done) {
    Id id = retain.ledger();
    Consumer<ClientMessage.Reply> callback = done;
    long first = 0;
    if (retain.before() > 0) {
      long max = reader.head(id).map(head -> head.first() + OpenLedger.MAX_TRIM).orElse(0L);
      first = Math.min(retain.before(), max);
      // The cache would still deduplicate against the removed items.
      callback =
          reply -> {
            open.remove(id);
            done.accept(reply);
          };
    }
    if (!proposals.takeOver(retain.op(), Entry.KeepItems.class, id, callback)) {
      proposals.propose(
          retain.op(),
          new Entry.KeepItems(replica.term(), id, Optional.of(retain.retention()), first),
          callback);
    }
  }

  void describe(Id ledger, Consumer<ClientMessage.Reply> done) {
    Optional<Ledgers.Summary> summary =
        replica.range().contains(ledger) ? reader.summary(ledger) : Optional.empty();
    done.accept(
        summary
            .<ClientMessage.Reply>map(LedgerMessage.LedgerSummary::new)
            .orElse(ClientMessage.NotLeader.UNKNOWN));
  }

  void read(LedgerMessage.ReadLedger read, Consumer<ClientMessage.Reply> done) {
    Optional<Ledgers.Page> page =
        replica.range().contains(read.ledger())
            ? reader.page(read.ledger(), read.after())
            : Optional.empty();
    done.accept(
        page.<ClientMessage.Reply>map(LedgerMessage.LedgerPage::of)
            .orElse(ClientMessage.NotLeader.UNKNOWN));
  }

  /** Notifies the listeners of committed items; returns the subscriber counts by entry index. */
  Map<Long, Integer> added(List<LedgerMachine.Added> added) {
    Map<Id, List<LedgerItems>> byLedger = new LinkedHashMap<>();
    for (LedgerMachine.Added each : added) {
      byLedger.computeIfAbsent(each.ledger(), none -> new ArrayList<>()).add(each.items());
    }
    Map<Long, Integer> audiences = new HashMap<>();
    byLedger.forEach(
        (ledger, all) -> {
          Optional.ofNullable(open.get(ledger)).ifPresent(known -> all.forEach(known::added));
          int audience = replica.node.ledgerListeners.onAppended(ledger, flatten(all));
          all.forEach(items -> audiences.put(items.index(), audience));
        });
    return audiences;
  }

  private static List<Ledgers.Item> flatten(List<LedgerItems> all) {
    List<Ledgers.Item> flat = new ArrayList<>();
    for (LedgerItems items : all) {
      long sequence = items.first();
      for (Bytes payload : items.payloads()) {
        flat.add(new Ledgers.Item(sequence, payload));
        sequence++;
      }
    }
    return flat;
  }

  /** Trims the oldest items, after a change of retention or during a sweep. */
  void trim(Id ledger) {
    Optional<OpenLedger> found = find(ledger);
    Optional<LedgerHead> head = reader.head(ledger);
    if (found.isPresent() && head.isPresent()) {
      long first = found.get().firstToKeep(replica.clock.now(), 0, 0);
      if (first > head.get().first()) {
        replica.append(new Entry.KeepItems(replica.term(), ledger, Optional.empty(), first));
      }
    }
  }

  /** Whether an item has yet to exceed its age, as far as the log has persisted the clock. */
  boolean hasDeadline() {
    long persisted = replica.clock.now() - replica.clock.sinceCommitted();
    return evictedExpireAt > persisted
        || open.values().stream().anyMatch(ledger -> ledger.expiresAt() > persisted);
  }

  /** Empties the cache, because a restore replaces the ledgers. */
  void clear() {
    open.clear();
  }

  private Optional<OpenLedger> find(Id id) {
    OpenLedger known = open.get(id);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<OpenLedger> read = OpenLedger.read(reader, id);
    read.ifPresent(
        ledger -> {
          open.put(id, ledger);
          evictDownTo(MAX_OPEN);
          account.touch();
        });
    return read;
  }

  private void evictDownTo(int count) {
    while (open.size() > count) {
      OpenLedger evicted = open.remove(open.keySet().iterator().next());
      evictedExpireAt = Math.max(evictedExpireAt, requireNonNull(evicted).expiresAt());
    }
  }
}
