package io.kringle.replication.ledgers;

import static java.util.Objects.requireNonNull;

import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Proposals;
import io.kringle.replication.ledgers.LedgerMessage.Add;
import io.kringle.replication.ledgers.LedgerMessage.LedgerPage;
import io.kringle.replication.ledgers.LedgerMessage.LedgerSummary;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.NotLeader;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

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

  /** An upper bound of a row without its items or epochs. */
  private static final int ROW_BYTES = 256;

  private final ArcLeader leader;
  private final List<Ledgers.Listener> listeners;
  private final Replica replica;
  private final Proposals proposals;
  private final Overlay overlay;
  private final LedgerReader reader;
  private final LedgerReader proposed;
  private final LedgerBacklogs backlogs;
  private final LedgerUploads uploads;
  private final LedgerReceipts receipts;

  /** Those of all leaders on this node. */
  private final Set<LedgerBacklogs> allBacklogs;

  /** The appends whose listeners have not been notified, in log order. */
  private final Deque<Append> unannounced = new ArrayDeque<>();

  /** The recently used ledgers, in access order. */
  private final Map<Id, OpenLedger> open = new LinkedHashMap<>(16, 0.75f, true);

  /** The latest expiry time of the ledgers that were evicted from the cache. */
  private long evictedExpireAt;

  private final LeaderMemory.Account account;
  private long additions;

  private interface Query<T> {
    Optional<T> from(LedgerReader reader);
  }

  private static final class Append {
    final Id ledger;
    final LedgerItems items;
    int audience;

    Append(Id ledger, LedgerItems items) {
      this.ledger = ledger;
      this.items = items;
    }
  }

  LedgerLeader(
      ArcLeader leader, List<Ledgers.Listener> listeners, Set<LedgerBacklogs> allBacklogs) {
    this.leader = leader;
    this.listeners = listeners;
    this.replica = leader.replica;
    this.proposals = leader.proposals;
    this.overlay = leader.overlay;
    this.reader = new LedgerReader(replica);
    this.proposed = reader.through(overlay);
    this.backlogs = new LedgerBacklogs(leader, proposed);
    this.uploads = new LedgerUploads(leader, proposed, backlogs);
    this.receipts = new LedgerReceipts(leader, proposed);
    this.allBacklogs = allBacklogs;
    allBacklogs.add(backlogs);
    this.account =
        replica.node.leaderMemory.openCache(
            () -> open.values().stream().mapToLong(OpenLedger::heapBytes).sum(),
            () -> evictDownTo(open.size() / 2));
  }

  /** Appends items, provided that the ledger has taken the {@code previous} one. */
  public void add(Add add, Optional<OpId> previous, Consumer<Reply> done) {
    Id id = add.ledger();
    Reads rows =
        from -> {
          dryRun(from, id, add.ops().size(), add.bytes(), 0);
          LedgerReceipts.dryRun(dryReader(from), add, id);
          if (add.upload() != Add.NO_UPLOAD) {
            var _ = dryReader(from).upload(id, add.upload());
          }
        };
    leader.inOrder(
        id,
        add.bytes(),
        rows,
        () -> leader.admit(id, () -> append(add, previous, done), done),
        done);
  }

  void addChunk(LedgerMessage.AddChunk add, String token, Consumer<Reply> done) {
    Id id = add.ledger();
    Reads rows =
        from -> {
          LedgerReader latest = dryReader(from);
          var _ = latest.upload(id, add.upload());
          latest.head(id).ifPresent(head -> backlogs.dryRun(latest, id, head));
        };
    Runnable store = () -> uploads.add(add, token, done);
    leader.inOrder(id, add.chunk().size(), rows, () -> leader.admit(id, store, done), done);
  }

  void readChunk(LedgerMessage.ReadChunk read, Consumer<Reply> done) {
    Id id = read.ledger();
    read(id, from -> from.chunk(id, read.upload(), read.number()), reply -> reply, done);
  }

  void hold(LedgerMessage.ChangeHold request, Consumer<Reply> done) {
    Id id = request.ledger();
    Reads rows =
        from -> {
          var unusedHead = dryReader(from).head(id);
          var unusedHolds = dryReader(from).holds(id);
        };
    Runnable change =
        () -> {
          if (backlogs.change(request, done)) {
            trimLater(id);
          }
        };
    leader.inOrder(id, 0, rows, () -> leader.admit(id, change, done), done);
  }

  private LedgerReader dryReader(StorageReader source) {
    return LedgerReader.dryRun(replica, source).through(overlay);
  }

  void retain(LedgerMessage.Retain retain, Consumer<Reply> done) {
    Id id = retain.ledger();
    Reads rows = from -> dryRun(from, id, 0, 0, retain.before());
    leader.inOrder(id, 0, rows, () -> leader.admit(id, () -> keep(retain, done), done), done);
  }

  void readLedger(LedgerMessage.ReadLedger read, Consumer<Reply> done) {
    read(read.ledger(), from -> from.page(read.ledger(), read.after()), LedgerPage::of, done);
  }

  void describeLedger(LedgerMessage.DescribeLedger request, Consumer<Reply> done) {
    Id id = request.ledger();
    read(id, from -> from.summary(id, audience(id)), LedgerSummary::new, done);
  }

  private <T> void read(Id id, Query<T> query, Function<T, Reply> as, Consumer<Reply> done) {
    ReadQueue.Read request =
        reply -> {
          Optional<T> found = replica.range().contains(id) ? query.from(reader) : Optional.empty();
          reply.accept(found.map(as).orElse(NotLeader.UNKNOWN));
        };
    leader.readMany(0, from -> query.from(LedgerReader.dryRun(replica, from)), request, done);
  }

  @Override
  public void dryRunSweep(StorageReader source, List<DecodedRow> rows) {
    for (DecodedRow row : rows) {
      if (StorageKeys.isReserved(row.key()) && row.key().equals(StorageKeys.ofLedger(row.id()))) {
        dryRun(source, row.id(), 0, 0, 0);
      } else if (StorageKeys.followsItems(row.id(), row.key())) {
        var _ = dryReader(source).head(row.id());
      }
    }
  }

  @Override
  public void sweep(List<DecodedRow> rows) {
    for (DecodedRow row : rows) {
      if (row.value() instanceof LedgerHead) {
        trim(row.id());
      } else if (row.value() instanceof LedgerItems.Upload upload && mayChange(row.id())) {
        uploads.sweep(row.id(), upload.extent().upload());
      } else if (row.value() instanceof LedgerItems.Receipt receipt && mayChange(row.id())) {
        receipts.sweep(row.id(), row.key(), receipt);
      }
    }
  }

  @Override
  public boolean needsSweep() {
    return receipts.needsSweep();
  }

  @Override
  public void sweepBegins() {
    receipts.sweepBegins();
  }

  @Override
  public void end() {
    account.close();
    allBacklogs.remove(backlogs);
  }

  /** Reads what adding some items will read; for none, what {@link #trim} will. */
  private void dryRun(StorageReader source, Id id, int items, int bytes, long before) {
    LedgerReader applied = LedgerReader.dryRun(replica, source);
    LedgerReader latest = applied.through(overlay);
    Optional<OpenLedger> ledger =
        Optional.ofNullable(open.get(id))
            .map(OpenLedger::copy)
            .or(() -> OpenLedger.read(applied, id));
    Optional<LedgerHead> head = latest.head(id).filter(found -> found.hasNext(items));
    if (ledger.isPresent() && head.isPresent()) {
      backlogs.dryRun(latest, id, head.get());
      LedgerHead after = head.get().appended(0, CurrentEpoch.of(replica), items, bytes);
      ledger.get().trim(latest, after, head.get().last(), items > 0, before, replica.clock.now());
    }
  }

  /** Appends the new items in one entry; replies as {@link AppendReplies} does. */
  private void append(Add add, Optional<OpId> previous, Consumer<Reply> done) {
    Id id = add.ledger();
    int envelopes = (ENVELOPE + LedgerReceipts.ROW_BYTES) * (add.ops().size() - 1);
    Optional<OpenLedger> found =
        proposals.isTooLarge(add.bytes() + envelopes) ? Optional.empty() : find(id);
    if (found.isEmpty()) {
      done.accept(NotLeader.UNKNOWN);
      return;
    }
    if (previous.isPresent()
        && !proposals.isPending(operation(previous.get(), id))
        && found.get().sequenceOf(previous.get()).isEmpty()) {
      done.accept(new ClientMessage.Busy());
      return;
    }
    AppendReplies replies = new AppendReplies(add.ops().size(), done);
    Map<OpId, Consumer<Reply>> operations = new LinkedHashMap<>();
    List<Bytes> payloads = new ArrayList<>(add.ops().size());
    LedgerReceipts.Draft named = receipts.draft(add, id);
    LongFunction<Reply> duplicate =
        sequence -> new DataReply.Added(sequence, audience(id), replica.known());
    for (int i = 0; i < add.ops().size(); i++) {
      int position = i;
      OpId op = add.ops().get(i);
      Consumer<Reply> callback = reply -> replies.take(position, reply);
      if (named.isReused(i)) {
        callback.accept(new DataReply.NotNext(true));
      } else if (operations.containsKey(op)) {
        operations.merge(op, callback, Consumer::andThen);
      } else if (!proposals.takeOver(operation(op, id), callback)) {
        Optional<Reply> reply = found.get().sequenceOf(op).map(duplicate::apply);
        if (reply.isEmpty()) {
          reply =
              op.isNamed()
                  ? named.admit(i, payloads.size(), duplicate)
                  : doubt(found.get(), add.born());
        }
        if (reply.isPresent()) {
          callback.accept(reply.get());
        } else {
          operations.put(op, callback);
          payloads.add(add.payloads().get(i));
        }
      }
    }
    if (++additions % MEASURE_INTERVAL == 0) {
      account.touch();
    }
    // A rejection tells the caller that the whole batch had no effect.
    if (!operations.isEmpty() && !replies.isSent()) {
      propose(add, found.get(), operations, payloads, named);
    }
  }

  private static Proposals.Operation operation(OpId op, Id ledger) {
    return new Proposals.Operation(op, Add.class, ledger);
  }

  private void propose(
      Add add,
      OpenLedger ledger,
      Map<OpId, Consumer<Reply>> operations,
      List<Bytes> payloads,
      LedgerReceipts.Draft named) {
    Id id = add.ledger();
    int count = payloads.size();
    LedgerHead before = proposed.head(id).orElse(null);
    boolean isChunked = add.upload() != Add.NO_UPLOAD;
    Optional<LedgerItems.Upload.Extent> upload =
        isChunked ? uploads.unadopted(id, add.upload()) : Optional.empty();
    long size = FieldRanges.bytes(payloads) + (upload.isPresent() ? upload.get().bytes() : 0L);
    Optional<Reply> refusal = proposals.refusal(Proposals.Demand.DATA, add.token(), count);
    if (before != null && refusal.isEmpty()) {
      refusal = backlogs.refusal(id, before, count, size);
    }
    if (before == null
        || refusal.isPresent()
        || !before.hasNext(count)
        || isChunked != upload.isPresent()) {
      Reply reply =
          before == null ? NotLeader.UNKNOWN : refusal.orElse(new DataReply.NotNext(false));
      operations.values().forEach(done -> done.accept(reply));
      return;
    }
    int bytes = FieldRanges.bytes(payloads) + ENVELOPE * count + named.bytes();
    long index = overlay.take(bytes + 2 * ROW_BYTES + (isChunked ? LedgerUploads.ROW_BYTES : 0));
    LedgerItems items =
        new LedgerItems(
            index,
            before.last() + 1,
            List.copyOf(operations.keySet()),
            replica.clock.now(),
            replica.node.world.wallClock(),
            before.total(),
            payloads,
            upload);
    LedgerHead head = before.appended(index, CurrentEpoch.of(replica), count, size);
    if (upload.isPresent()) {
      uploads.adopt(id, upload.get(), index, items.first());
    }
    named.store(index);
    overlay.put(id, StorageKeys.ofItem(id, items.first()), items, 0);
    overlay.put(id, StorageKeys.ofLedger(id), head, 0);
    Append append = new Append(id, items);
    unannounced.add(append);
    String payer = proposals.charge(Proposals.Demand.DATA, add.token(), count, bytes);
    long next = items.first();
    for (Map.Entry<OpId, Consumer<Reply>> each : operations.entrySet()) {
      long sequence = next++;
      proposals.await(
          operation(each.getKey(), id),
          payer,
          bytes / count,
          () -> added(append, sequence),
          each.getValue());
    }
    drop(id, head, ledger.trim(proposed, head, head.last(), true, 0, items.time()));
  }

  /** Proposes a trim, and returns whether it drops anything. */
  private boolean drop(Id ledger, LedgerHead head, OpenLedger.Trim trim) {
    if (trim.batches().isEmpty() || !overlay.covers(ledger)) {
      return false;
    }
    long bytes = ROW_BYTES + (long) ROW_BYTES / 2 * trim.batches().size();
    for (LedgerItems.Upload.Extent upload : trim.uploads()) {
      bytes += LedgerUploads.removalBytes(upload);
    }
    long index = overlay.take(bytes);
    trim.uploads().forEach(upload -> uploads.remove(ledger, upload));
    trim.batches()
        .forEach(first -> overlay.put(ledger, StorageKeys.ofItem(ledger, first), null, 0));
    overlay.put(
        ledger,
        StorageKeys.ofLedger(ledger),
        head.trimmed(index, trim.first(), trim.forgotten()),
        0);
    return true;
  }

  /** Returns the rejection of an item without a receipt, if the ledger may have forgotten it. */
  private Optional<Reply> doubt(OpenLedger ledger, long born) {
    return ledger.mayForget(born)
        ? Optional.of(new ClientMessage.Forgotten(replica.known()))
        : Optional.empty();
  }

  private void keep(LedgerMessage.Retain retain, Consumer<Reply> done) {
    Id id = retain.ledger();
    Proposals.Operation op = new Proposals.Operation(retain.op(), LedgerMessage.Retain.class, id);
    if (proposals.takeOver(op, done)) {
      return;
    }
    Optional<OpenLedger> ledger = find(id);
    Optional<LedgerHead> before = ledger.flatMap(any -> proposed.head(id));
    Optional<Reply> refusal = proposals.refusal(Proposals.Demand.NONE, FairShare.ANONYMOUS, 1);
    if (before.isEmpty() || refusal.isPresent()) {
      done.accept(refusal.orElse(NotLeader.UNKNOWN));
      return;
    }
    LedgerHead head =
        before.get().keeping(overlay.take(ROW_BYTES), retain.retention(), retain.before());
    overlay.put(id, StorageKeys.ofLedger(id), head, 0);
    String payer = proposals.charge(Proposals.Demand.NONE, FairShare.ANONYMOUS, 1, ROW_BYTES);
    trim(id, ledger.orElseThrow(), head, retain.before());
    Supplier<Reply> retained =
        () -> {
          if (retain.before() > 0) {
            // The cache would still deduplicate against the removed items.
            announce();
            open.remove(id);
          }
          return new LedgerMessage.Retained(head.retention());
        };
    proposals.await(op, payer, ROW_BYTES, retained, done);
  }

  private int audience(Id ledger) {
    return listeners.stream().mapToInt(listener -> listener.audience(ledger)).sum();
  }

  /** Returns the reply for a committed item, once its listeners have counted the subscribers. */
  private Reply added(Append append, long sequence) {
    announce();
    return new DataReply.Added(sequence, append.audience, append.items.index());
  }

  /** Notifies the listeners of all applied items, once for each ledger. */
  private void announce() {
    Map<Id, List<Append>> byLedger = new LinkedHashMap<>();
    while (!unannounced.isEmpty() && unannounced.getFirst().items.index() <= replica.applied()) {
      Append append = unannounced.removeFirst();
      byLedger.computeIfAbsent(append.ledger, none -> new ArrayList<>()).add(append);
    }
    byLedger.forEach((ledger, all) -> {
      List<Ledgers.Item> items = new ArrayList<>();
      OpenLedger known = open.get(ledger);
      for (Append append : all) {
        if (known != null) {
          known.remember(append.items);
        }
        long sequence = append.items.first();
        for (Bytes payload : append.items.payloads()) {
          items.add(new Ledgers.Item(sequence++, payload, append.items.wallTime()));
        }
      }
      int audience = listeners.stream().mapToInt(each -> each.onAppended(ledger, items)).sum();
      all.forEach(append -> append.audience = audience);
    });
  }

  /** Trims the oldest items during a sweep, or goes on with a long trim. */
  private void trim(Id id) {
    if (mayChange(id)) {
      find(id).ifPresent(ledger -> proposed.head(id).ifPresent(head -> trim(id, ledger, head, 0)));
    }
  }

  private void trim(Id id, OpenLedger ledger, LedgerHead head, long before) {
    long now = replica.clock.now();
    var _ = backlogs.measure(id, head);
    if (drop(id, head, ledger.trim(proposed, head, head.last(), false, before, now))) {
      overlay.freesSpace();
      trimLater(id);
    }
  }

  private void trimLater(Id id) {
    Reads rows = from -> dryRun(from, id, 0, 0, 0);
    leader.readAfterLog(done -> leader.inOrder(id, 0, rows, () -> trim(id), done), refusal -> {});
  }

  private boolean mayChange(Id id) {
    return leader.leadership.mayPropose() && overlay.covers(id);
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
    backlogs.reset();
  }

  private Optional<OpenLedger> find(Id id) {
    OpenLedger known = open.get(id);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<OpenLedger> read = OpenLedger.read(reader, id);
    read.ifPresent(ledger -> {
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

  /**
   * Collects the results of a batch of appends. The caller gets one reply when every item has a
   * result, or the first rejection or drop alone. It then retries the whole batch, and the items
   * that were appended before a drop keep their numbers.
   */
  private static final class AppendReplies {
    private final List<ClientMessage.MutationReply> replies;
    private final Consumer<Reply> done;
    private int open;

    AppendReplies(int items, Consumer<Reply> done) {
      this.replies = new ArrayList<>(Collections.nCopies(items, new DataReply.NotNext(false)));
      this.done = done;
      this.open = items;
    }

    boolean isSent() {
      return open == 0;
    }

    /** Records the result of one item; ignored once the caller has its reply. */
    void take(int position, Reply reply) {
      if (isSent()) {
        return;
      }
      if (reply instanceof DataReply.Added || reply instanceof DataReply.NotNext) {
        replies.set(position, (ClientMessage.MutationReply) reply);
        open--;
        if (open == 0) {
          done.accept(new DataReply.WriteAllReply(replies));
        }
      } else {
        open = 0;
        done.accept(reply);
      }
    }
  }
}
