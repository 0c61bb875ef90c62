package io.kringle.replication.internal.leading;

import io.kringle.Names;
import io.kringle.replication.Reads;
import io.kringle.replication.internal.QueueShares;
import io.kringle.replication.internal.consensus.LeaderLease;
import io.kringle.replication.internal.consensus.Leadership;
import io.kringle.replication.internal.consensus.LogApplier;
import io.kringle.replication.internal.consensus.ReadQueue;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.internal.machine.RecordMachine;
import io.kringle.replication.internal.transfer.Audit;
import io.kringle.replication.messages.BackupMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.CollectionMessage;
import io.kringle.replication.messages.CutMessage;
import io.kringle.replication.messages.HintMessage;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.TransactionMessage;
import io.kringle.replication.messages.WatchMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves reads and writes of records while this node is an arc's Raft leader, for one term. Reads
 * wait until leadership is confirmed. It also runs expiry, sweeps and audits.
 */
public final class RecordService {

  /** Bounds the responses of collections that wait until a majority has confirmed the leader. */
  private static final long MAX_UNCONFIRMED_BYTES = 8 << 20;

  public final CollectionService collections;
  public final RestoreService restore;
  public final DecisionPause pause;
  private final Replica replica;
  private final Leadership leadership;
  private final ReadQueue reads;
  private final Proposals proposals;
  private final LedgerService ledgerService;
  private final HeldRequests held;
  private final TransactionTurns turns;
  private final RecordWriter writer;
  private final RecordReader reader;
  private final ExpiryQueue expiry;
  private final QueueShares unconfirmed = new QueueShares(Integer.MAX_VALUE, MAX_UNCONFIRMED_BYTES);
  private final AlarmQueue alarms;
  private final RecordSweeper sweep;
  private final Auditor auditor;
  private final ClockCheckpointer checkpointer;
  private final WatchHub watches;
  private final HintSource hints;
  private boolean wasRestoring;
  private boolean hasEnded;

  public RecordService(Replica replica, Leadership leadership) {
    this.replica = replica;
    this.leadership = leadership;
    this.reads = leadership.reads;
    this.proposals = new Proposals(replica, leadership.members);
    this.ledgerService = new LedgerService(replica, proposals);
    this.collections = new CollectionService(replica, leadership, proposals);
    this.held = new HeldRequests(replica.node.world, replica.node.callers);
    this.turns = new TransactionTurns(replica.node.world, replica.node.callers);
    this.pause = new DecisionPause(replica.node.world, replica::range);
    this.writer = new RecordWriter(replica, proposals, this::admit, held, turns, pause);
    this.reader = new RecordReader(replica, leadership, reads, held);
    this.expiry = new ExpiryQueue(replica, leadership);
    this.alarms = new AlarmQueue(replica, leadership);
    this.sweep = new RecordSweeper(replica, leadership, expiry, alarms, ledgerService, collections);
    this.auditor = new Auditor(replica, leadership);
    this.checkpointer = new ClockCheckpointer(replica, leadership, this::hasDeadline);
    this.watches = new WatchHub(replica, this::readApplied);
    this.hints = new HintSource(replica);
    this.restore = new RestoreService(replica, leadership, proposals);
    this.wasRestoring = replica.watermark().isRestoring();
  }

  public void begin() {
    sweep.begin();
    auditor.begin();
    checkpointer.begin();
  }

  public Audit.Judge auditor() {
    return auditor;
  }

  /**
   * Whether anything may be waiting for the arc's clock. Tombstones do not count: no caller can see
   * when they go, and an arc would not be silent for an hour after each delete.
   */
  private boolean hasDeadline() {
    return sweep.isInFirstPass()
        || expiry.hasDeadline()
        || alarms.hasDeadline()
        || ledgerService.hasDeadline()
        || !collections.suspensions().isEmpty()
        || replica.node.collectionHandlers.hasDeadline(replica.range());
  }

  /** Removes tombstones and expired data early if space is low. */
  public void reclaimSpace() {
    sweep.expedite();
  }

  /** Whether all earlier commits are applied and no restore is running; else nothing is served. */
  public boolean isSettled() {
    return leadership.isSettled() && !restore.isClosed();
  }

  public Duration settledFor() {
    return leadership.settledFor();
  }

  public int pending() {
    return proposals.size() + reads.size();
  }

  // Writes.

  /** Admits a write to the key with this id, and replies when its entry is applied. */
  public void write(Id id, RecordMessage.WriteRequest request, Consumer<ClientMessage.Reply> done) {
    Runnable write = () -> writer.write(id, request, done);
    inOrder(id, request.bytes(), Reads.record(id, request.key()), write, done);
  }

  public void add(LedgerMessage.Add add, Consumer<ClientMessage.Reply> done) {
    Id id = add.ledger();
    Reads rows = from -> ledgerService.dryRun(from, id, add.ops().size(), add.bytes());
    inOrder(id, add.bytes(), rows, () -> admit(id, () -> ledgerService.add(add, done), done), done);
  }

  public void retain(LedgerMessage.Retain retain, Consumer<ClientMessage.Reply> done) {
    Id id = retain.ledger();
    Reads rows = from -> ledgerService.dryRun(from, id, 0, 0);
    inOrder(id, 0, rows, () -> admit(id, () -> ledgerService.retain(retain, done), done), done);
  }

  /**
   * Passes a request to a collection's handler. The reply is sent only after leadership is
   * confirmed, as a newer leader may have changed the collection.
   */
  public void handle(
      Id sender, CollectionMessage.CollectionRequest ask, Consumer<ClientMessage.Reply> done) {
    Id id = ask.collection();
    Optional<Message> request = collections.decode(ask.request());
    Runnable start =
        () -> {
          String payer = unconfirmed.payer(1, replica.node.callers::token);
          if (unconfirmed.admits(payer, 1)) {
            Consumer<ClientMessage.Reply> confirm = reply -> confirmReply(reply, payer, done);
            admit(id, () -> collections.handle(sender, ask, request, confirm), done);
          } else {
            done.accept(new ClientMessage.Busy());
          }
        };
    Reads rows = from -> collections.dryRun(from, ask, request);
    // The request waits in both its forms.
    int bytes = 2 * ask.request().size();
    // The preparation waits ahead of the request, whose own dry run therefore follows it.
    Consumer<ClientMessage.Reply> ignored = rejection -> {};
    request
        .flatMap(known -> collections.preparation(id, known))
        .ifPresent(work -> inOrder(id, bytes, rows, () -> admit(id, work, ignored), ignored));
    inOrder(id, bytes, rows, start, done);
  }

  public void delete(
      CollectionMessage.DeleteCollection request, Consumer<ClientMessage.Reply> done) {
    admit(request.collection(), () -> collections.delete(request.collection(), done), done);
  }

  private void confirmReply(
      ClientMessage.Reply reply, String payer, Consumer<ClientMessage.Reply> done) {
    if (isSettled()) {
      int bytes =
          reply instanceof CollectionMessage.CollectionReply response
              ? response.answer().size()
              : 0;
      unconfirmed.add(payer, bytes);
      confirm(
          same -> same.accept(reply),
          confirmed -> {
            unconfirmed.remove(payer, bytes);
            done.accept(confirmed.equals(reply) ? reply : new ClientMessage.Dropped());
          });
    } else {
      done.accept(new ClientMessage.Dropped());
    }
  }

  private void admit(Id id, Runnable write, Consumer<ClientMessage.Reply> done) {
    if (restore.isClosed()) {
      done.accept(new ClientMessage.Restoring());
    } else if (hasEnded || !isSettled() || !replica.range().contains(id)) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    } else if (leadership.transfer.isInFlight() || leadership.isMerging()) {
      leadership.transfer.hold(replica.node.callers.bind(() -> admit(id, write, done)), done);
    } else {
      write.run();
    }
  }

  /** Notifies the waiting callers and the watches of applied entries. */
  public void applied(LogApplier.Effects effects) {
    pause.expire();
    for (RecordMachine.Touched touched : effects.touched()) {
      expiry.update(touched.key(), touched.state());
      alarms.update(touched.key(), touched.state());
    }
    // Before the replies, which may let a local transaction prepare the key again.
    for (RecordMachine.Touched touched : effects.touched()) {
      if (!held.isEmpty() && touched.state().intent().isEmpty()) {
        held.release(touched.key());
      }
    }
    Map<Long, Integer> audiences = ledgerService.added(effects.added());
    proposals.applied(effects.outcomes(), audiences);
    for (Id ledger : effects.kept()) {
      if (leadership.mayPropose()) {
        ledgerService.trim(ledger);
      }
    }
    watches.applied(effects.touched());
    hints.applied(effects.touched());
    if (wasRestoring != replica.watermark().isRestoring()) {
      wasRestoring = !wasRestoring;
      restartAfterRestoreStep();
    }
  }

  /** To handlers and listeners, a restore looks like losing and regaining the leadership. */
  private void restartAfterRestoreStep() {
    collections.end();
    ledgerService.clear();
    sweep.restart();
    replica.node.leadershipChanged();
  }

  // Reads.

  public void read(RecordMessage.Read read, Consumer<ClientMessage.Reply> done) {
    Id id = Id.ofKey(read.key());
    ReadQueue.Read request = reply -> reader.read(id, read.key(), reply);
    // The operator's access token must stay readable during a restore.
    ReadQueue.Read checked =
        read.key().startsWith(Names.INTERNAL) ? request : unlessRestoring(request);
    inOrder(id, read.bytes(), Reads.record(id, read.key()), () -> confirm(checked, done), done);
  }

  public void readAttached(RecordMessage.ReadAttached read, Consumer<ClientMessage.Reply> done) {
    Id id = Id.ofKey(read.key());
    ReadQueue.Read request = unlessRestoring(reply -> reader.readAttached(id, read, reply));
    inOrder(
        id, read.key().length(), Reads.record(id, read.key()), () -> confirm(request, done), done);
  }

  public void observe(TransactionMessage.Observe request, Consumer<ClientMessage.Reply> done) {
    String key = request.key();
    Id id = Id.ofKey(key);
    long until = replica.node.world.now() + HeldRequests.MAX_HOLD_NANOS;
    boolean hasTurn = request.turn().isPresent();
    request
        .turn()
        .ifPresent(
            turn ->
                replica.node.lastTicket =
                    TransactionTurns.lastTicket(replica.node.lastTicket, turn));
    ReadQueue.Read read = unlessRestoring(reply -> reader.observe(id, key, until, hasTurn, reply));
    Runnable start =
        hasTurn
            ? () -> turns.acquire(key, request.turn().get(), until, () -> read.answer(done), done)
            : () -> confirm(read, done);
    inOrder(id, key.length(), Reads.record(id, key), start, done);
  }

  public void validate(TransactionMessage.Validate request, Consumer<ClientMessage.Reply> done) {
    String key = request.key();
    Id id = Id.ofKey(key);
    ReadQueue.Read check = unlessRestoring(reply -> reader.validate(id, request, reply));
    Consumer<ClientMessage.Reply> endTurn =
        reply -> {
          turns.release(key, request.turn());
          done.accept(reply);
        };
    inOrder(id, key.length(), Reads.record(id, key), () -> confirm(check, endTurn), done);
  }

  public void readAll(Map<Integer, String> keys, ReadReplies together) {
    int bytes = keys.values().stream().mapToInt(String::length).sum();
    readMany(
        bytes, reader.reads(keys), reply -> reader.readAll(keys, together, reply), together::take);
  }

  public void readLedger(LedgerMessage.ReadLedger read, Consumer<ClientMessage.Reply> done) {
    Reads page = from -> LedgerReader.dryRun(replica, from).page(read.ledger(), read.after());
    readMany(0, page, reply -> ledgerService.read(read, reply), done);
  }

  public void describeLedger(
      LedgerMessage.DescribeLedger request, Consumer<ClientMessage.Reply> done) {
    Reads summary = from -> LedgerReader.dryRun(replica, from).summary(request.ledger());
    readMany(0, summary, reply -> ledgerService.describe(request.ledger(), reply), done);
  }

  public void scan(RecordMessage.ScanRequest scan, Consumer<ClientMessage.Reply> done) {
    readMany(0, reader.reads(scan), reply -> reader.scan(scan, reply), done);
  }

  public void watch(
      Id sender, WatchMessage.WatchRequest request, Consumer<ClientMessage.Reply> done) {
    ReadQueue.Read poll = unlessRestoring(reply -> watches.handle(sender, request, reply));
    Reads rows = from -> watches.dryRun(from, request);
    if (request.exact()) {
      inOrder(request.at(), request.text().length(), rows, () -> readIndex(poll, done), done);
    } else {
      inAnyOrder(request.text().length(), rows, () -> readIndex(poll, done), done);
    }
  }

  public void report(HintMessage.CollectArc request, Consumer<ClientMessage.Reply> done) {
    if (request.isSurvey()) {
      ArcSurvey survey = new ArcSurvey(replica, request);
      ReadQueue.Read read =
          unlessRestoring(reply -> reply.accept(survey.answer(replica.node.storage)));
      int bytes = request.prefixes().stream().mapToInt(String::length).sum();
      inAnyOrder(bytes, survey::answer, () -> readIndex(read, done), done);
    } else {
      readIndex(
          unlessRestoring(reply -> hints.report(request, leadership.ownStart(), reply)), done);
    }
  }

  /** Lets a backup read the replica at a moment when it has every acknowledged write. */
  public void snapshot(
      Reads rows, Function<Replica, ClientMessage.Reply> read, Consumer<ClientMessage.Reply> done) {
    ReadQueue.Read request = unlessRestoring(reply -> reply.accept(read.apply(replica)));
    inAnyOrder(0, rows, () -> readIndex(request, done), done);
  }

  /** Pauses decisions for a backup, and replies when those in the log are applied. */
  public void pause(CutMessage.Pause request, Consumer<ClientMessage.Reply> done) {
    if (restore.isClosed()) {
      done.accept(new ClientMessage.Restoring());
    } else if (leadership.mayPropose()) {
      CutMessage.Paused paused = new CutMessage.Paused(pause.begin());
      reads.add(reply -> reply.accept(paused), replica.log.last(), done);
      replica.touch();
    } else {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    }
  }

  /** Takes a step of a restore, as {@link RestoreService#step} does. */
  public void restoreStep(BackupMessage.TakeStep request, Consumer<ClientMessage.Reply> done) {
    inAnyOrder(
        0, from -> restore.dryRun(from, request.step()), () -> restore.step(request, done), done);
  }

  private ReadQueue.Read unlessRestoring(ReadQueue.Read request) {
    return reply -> {
      if (restore.isClosed()) {
        reply.accept(new ClientMessage.Restoring());
      } else {
        request.answer(reply);
      }
    };
  }

  /** Serves a read linearizably: under the lease, or else by {@link #readIndex}. */
  private void confirm(ReadQueue.Read request, Consumer<ClientMessage.Reply> done) {
    LeaderLease lease = leadership.lease;
    if (!leadership.isCurrent() || !lease.isHeld()) {
      readIndex(request, done);
      return;
    }
    lease.use();
    request.answer(
        reply -> {
          if (lease.isHeld() || reply instanceof ClientMessage.NotLeader) {
            done.accept(reply);
          } else {
            readIndex(request, done);
          }
        });
  }

  /** Serves a read once a majority has confirmed that this node still led when it arrived. */
  private void readIndex(ReadQueue.Read request, Consumer<ClientMessage.Reply> done) {
    if (leadership.members.mayReachMajority()) {
      reads.add(request, Math.max(replica.commit(), leadership.ownStart()), done);
      replica.touch();
    } else {
      done.accept(new ClientMessage.NoMajority());
    }
  }

  // Waiting for the disk.

  private void inOrder(
      Id id, int bytes, Reads rows, Runnable start, Consumer<ClientMessage.Reply> done) {
    if (!replica.node.waiting.inOrder(id, bytes, inTerm(rows), inTerm(start, done))) {
      done.accept(new ClientMessage.Busy());
    }
  }

  private void readMany(
      int bytes, Reads rows, ReadQueue.Read request, Consumer<ClientMessage.Reply> done) {
    inAnyOrder(bytes, rows, () -> confirm(unlessRestoring(request), done), done);
  }

  /** Continues a read for which leadership has been confirmed. */
  private void readApplied(Reads rows, ReadQueue.Read request, Consumer<ClientMessage.Reply> done) {
    inAnyOrder(0, rows, () -> unlessRestoring(request).answer(done), done);
  }

  private void inAnyOrder(
      int bytes, Reads rows, Runnable start, Consumer<ClientMessage.Reply> done) {
    if (!replica.node.waiting.inAnyOrder(bytes, inTerm(rows), inTerm(start, done))) {
      done.accept(new ClientMessage.Busy());
    }
  }

  private Reads inTerm(Reads rows) {
    return from -> {
      if (!hasEnded) {
        rows.from(from);
      }
    };
  }

  private Runnable inTerm(Runnable start, Consumer<ClientMessage.Reply> done) {
    return () -> {
      if (hasEnded) {
        done.accept(ClientMessage.NotLeader.UNKNOWN);
      } else {
        start.run();
      }
    };
  }

  /** Ends the term, and replies to the waiting callers. */
  public void end() {
    hasEnded = true;
    ledgerService.end();
    held.end();
    turns.end();
    proposals.end();
    collections.end();
    reads.end();
    expiry.end();
    alarms.end();
    sweep.end();
    auditor.end();
    checkpointer.end();
    watches.end();
    replica.node.leadershipChanged();
  }
}
