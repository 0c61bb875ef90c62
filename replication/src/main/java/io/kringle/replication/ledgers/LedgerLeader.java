package io.kringle.replication.ledgers;

import static java.util.Objects.requireNonNull;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.ledgers.LedgerMessage.LedgerPage;
import io.kringle.replication.ledgers.LedgerMessage.LedgerSummary;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.NotLeader;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.raft.WriteBuffer;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves append-only logs at the leader: deduplicates and appends items, and trims the oldest. It
 * keeps the state of at most {@value #MAX_OPEN} ledgers, and rebuilds that state from their items.
 */
public final class LedgerLeader implements LeaderDuty {
  private static final int MAX_OPEN = 1_024;

  /** The approximate size of a further item in an entry, without its payload. */
  private static final int ENVELOPE = 32;

  /** The cache is measured once in this many additions, as that visits each ledger. */
  private static final int MEASURE_INTERVAL = 64;

  private final ArcLeader leader;
  private final LedgerListeners listeners;
  private final Replica replica;
  private final Proposals proposals;
  private final LedgerReader reader;

  /** The recently used ledgers, in access order. */
  private final Map<Id, OpenLedger> open = new LinkedHashMap<>(16, 0.75f, true);

  /** The latest expiry time of the ledgers that were evicted from the cache. */
  private long evictedExpireAt;

  private final LeaderMemory.Account account;
  private long additions;

  LedgerLeader(ArcLeader leader, LedgerListeners listeners) {
    this.leader = leader;
    this.listeners = listeners;
    this.replica = leader.replica;
    this.proposals = leader.proposals;
    this.reader = new LedgerReader(replica);
    this.account =
        replica.node.leaderMemory.openCache(
            () -> open.values().stream().mapToLong(OpenLedger::heapBytes).sum(),
            () -> evictDownTo(open.size() / 2));
  }

  public void add(LedgerMessage.Add add, Consumer<Reply> done) {
    Id id = add.ledger();
    Reads rows = from -> dryRun(from, id, add.ops().size(), add.bytes());
    leader.inOrder(
        id, add.bytes(), rows, () -> leader.admit(id, () -> append(add, done), done), done);
  }

  void retain(LedgerMessage.Retain retain, Consumer<Reply> done) {
    Id id = retain.ledger();
    Reads rows = from -> dryRun(from, id, 0, 0);
    leader.inOrder(id, 0, rows, () -> leader.admit(id, () -> keep(retain, done), done), done);
  }

  void readLedger(LedgerMessage.ReadLedger read, Consumer<Reply> done) {
    Reads page = from -> LedgerReader.dryRun(replica, from).page(read.ledger(), read.after());
    leader.readMany(0, page, reply -> readPage(read, reply), done);
  }

  void describeLedger(LedgerMessage.DescribeLedger request, Consumer<Reply> done) {
    Reads summary = from -> LedgerReader.dryRun(replica, from).summary(request.ledger(), listeners);
    leader.readMany(0, summary, reply -> summarize(request.ledger(), reply), done);
  }

  /** Adds the number of subscribers to the reply of each appended item. */
  @Override
  public void applied(Effects effects) {
    List<LedgerMachine.Added> items = effects.of(LedgerMachine.Added.class);
    if (!items.isEmpty()) {
      Map<Long, Integer> audiences = added(items);
      effects
          .outcomes()
          .replaceAll(
              outcome ->
                  outcome.reply() instanceof DataReply.Added added
                      ? new Effects.Outcome(
                          outcome.index(), added.to(audiences.getOrDefault(outcome.index(), 0)))
                      : outcome);
    }
  }

  @Override
  public void replied(Effects effects) {
    List<LedgerMachine.Kept> kept = effects.of(LedgerMachine.Kept.class);
    if (!kept.isEmpty()) {
      new LinkedHashSet<>(kept).forEach(each -> trim(each.ledger()));
    }
  }

  @Override
  public void dryRunSweep(StorageReader source, List<ArcStorage.StoredRecord> rows) {
    for (ArcStorage.StoredRecord row : rows) {
      if (StorageKeys.isReserved(row.key()) && row.key().equals(StorageKeys.ofLedger(row.id()))) {
        dryRun(source, row.id(), 0, 0);
      }
    }
  }

  @Override
  public void sweep(List<WriteBuffer.Row> rows) {
    rows.stream().filter(row -> row.value() instanceof LedgerHead).forEach(row -> trim(row.id()));
  }

  @Override
  public void end() {
    account.close();
  }

  /** Reads what adding some items will read; for none, what {@link #trim} will. */
  private void dryRun(StorageReader source, Id id, int items, int bytes) {
    LedgerReader dryRun = LedgerReader.dryRun(replica, source);
    Optional.ofNullable(open.get(id))
        .map(known -> known.copy(dryRun))
        .or(() -> OpenLedger.read(dryRun, id))
        .ifPresent(ledger -> ledger.firstToKeep(replica.clock.now(), items, bytes));
  }

  /** Appends the new items in one entry; replies as {@link AppendReplies} does. */
  private void append(LedgerMessage.Add add, Consumer<Reply> done) {
    Id id = add.ledger();
    int envelopes = ENVELOPE * (add.ops().size() - 1);
    Optional<OpenLedger> found =
        proposals.isTooLarge(add.bytes() + envelopes) ? Optional.empty() : find(id);
    if (found.isEmpty()) {
      done.accept(NotLeader.UNKNOWN);
      return;
    }
    AppendReplies replies = new AppendReplies(add.ops().size(), done);
    Map<OpId, Consumer<Reply>> operations = new LinkedHashMap<>();
    List<Bytes> payloads = new ArrayList<>(add.ops().size());
    for (int i = 0; i < add.ops().size(); i++) {
      int position = i;
      OpId op = add.ops().get(i);
      Consumer<Reply> callback = reply -> replies.take(position, reply);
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
      Map<OpId, Consumer<Reply>> operations,
      List<Bytes> payloads) {
    long now = replica.clock.now();
    int bytes = FieldRanges.bytes(payloads);
    long first = ledger.firstToKeep(now, payloads.size(), bytes);
    List<OpId> ops = List.copyOf(operations.keySet());
    Entry entry =
        new Entry.AddItems(
            replica.term(), add.ledger(), ops, payloads, now, first, replica.recoveries());

    if (proposals.propose(entry, add.token(), operations)) {
      ledger.proposed(replica.log.last(), payloads.size(), bytes, first);
    }
  }

  /** Whether an item is new. If it is or may be a duplicate, {@code done} gets the reply. */
  private boolean isNew(OpId op, Id id, OpenLedger ledger, long born, Consumer<Reply> done) {
    Optional<Long> earlier = ledger.sequenceOf(op);
    if (earlier.isPresent()) {
      int audience = listeners.audience(id);
      done.accept(new DataReply.Added(earlier.get(), audience, replica.known()));
      return false;
    }
    if (ledger.mayForget(born)) {
      done.accept(new ClientMessage.Forgotten(replica.known()));
      return false;
    }
    return true;
  }

  private void keep(LedgerMessage.Retain retain, Consumer<Reply> done) {
    Id id = retain.ledger();
    Consumer<Reply> callback = done;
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

  private void summarize(Id ledger, Consumer<Reply> done) {
    Optional<Ledgers.Summary> summary =
        replica.range().contains(ledger) ? reader.summary(ledger, listeners) : Optional.empty();
    done.accept(summary.<Reply>map(LedgerSummary::new).orElse(NotLeader.UNKNOWN));
  }

  private void readPage(LedgerMessage.ReadLedger read, Consumer<Reply> done) {
    Optional<Ledgers.Page> page =
        replica.range().contains(read.ledger())
            ? reader.page(read.ledger(), read.after())
            : Optional.empty();
    done.accept(page.<Reply>map(LedgerPage::of).orElse(NotLeader.UNKNOWN));
  }

  /** Notifies the listeners of committed items; returns the subscriber counts by entry index. */
  private Map<Long, Integer> added(List<LedgerMachine.Added> added) {
    Map<Id, List<LedgerItems>> byLedger = new LinkedHashMap<>();
    for (LedgerMachine.Added each : added) {
      byLedger.computeIfAbsent(each.ledger(), none -> new ArrayList<>()).add(each.items());
    }
    Map<Long, Integer> audiences = new HashMap<>();
    byLedger.forEach(
        (ledger, all) -> {
          Optional.ofNullable(open.get(ledger)).ifPresent(known -> all.forEach(known::added));
          int audience = listeners.onAppended(ledger, flatten(all));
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
  private void trim(Id ledger) {
    if (!leader.leadership.mayPropose()) {
      return;
    }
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
  @Override
  public boolean hasDeadline() {
    long persisted = replica.clock.now() - replica.clock.sinceCommitted();
    return evictedExpireAt > persisted
        || open.values().stream().anyMatch(ledger -> ledger.expiresAt() > persisted);
  }

  @Override
  public void reset() {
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
