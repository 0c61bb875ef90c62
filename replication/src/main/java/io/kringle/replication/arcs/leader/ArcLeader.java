package io.kringle.replication.arcs.leader;

import io.kringle.replication.Reads;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.transfer.Audit;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.RepairMessage.AuditReport;
import io.kringle.replication.raft.LeaderLease;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.ReadQueue;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves the requests to a key range (arc) while this node is its Raft leader, for one term. It
 * decides when a write may be proposed and when a read is current, and leaves the meaning of both
 * to its {@link LeaderDuty duties}.
 */
public final class ArcLeader {
  public final Replica replica;
  public final Leadership leadership;
  public final Overlay overlay;
  public final Proposals proposals;

  private final ReadQueue reads;
  private final List<LeaderDuty> duties = new ArrayList<>();
  private final Sweeper sweep;
  private final Auditor auditor;
  private final ClockCheckpointer checkpointer;

  public ArcLeader(
      Replica replica,
      Leadership leadership,
      Audit audit,
      List<Function<ArcLeader, LeaderDuty>> factories) {
    this.replica = replica;
    this.leadership = leadership;
    this.reads = leadership.reads;
    this.overlay = new Overlay(replica);
    this.proposals = new Proposals(replica, leadership.members, overlay);
    this.sweep = new Sweeper(replica, leadership, duties);
    this.auditor = new Auditor(replica, leadership, audit);
    this.checkpointer = new ClockCheckpointer(replica, leadership, this::hasDeadline);
    factories.forEach(factory -> duties.add(factory.apply(this)));
  }

  public void begin() {
    sweep.begin();
    auditor.scheduleNext();
    checkpointer.begin();
  }

  /** Returns the duty of a type, which must be registered. */
  public <D extends LeaderDuty> D duty(Class<D> type) {
    for (int i = 0; i < duties.size(); i++) {
      if (type.isInstance(duties.get(i))) {
        return type.cast(duties.get(i));
      }
    }
    throw new IllegalStateException(type.getSimpleName() + " is not registered");
  }

  public void audited(Peer from, AuditReport report) {
    auditor.onDigests(from, report);
  }

  private boolean hasDeadline() {
    return sweep.isInFirstPass() || duties.stream().anyMatch(LeaderDuty::hasDeadline);
  }

  /** Removes obsolete data early if space is low. */
  public void reclaimSpace() {
    sweep.expedite();
  }

  /** Whether all earlier commits are applied and the arc is open; else nothing is served. */
  public boolean isSettled() {
    return leadership.isSettled() && !isClosed();
  }

  /** Whether the arc is closed to clients, or an entry that closes it is pending. */
  public boolean isClosed() {
    return replica.marks().isClosed() || overlay.marks().isClosed();
  }

  /** Whether an entry that closes the arc is pending. */
  public boolean isClosing() {
    return overlay.marks().isClosed() && !replica.marks().isClosed();
  }

  public int pending() {
    return proposals.size() + reads.size();
  }

  /** Notifies the duties and the waiting callers of applied entries. */
  public void applied() {
    List<DecodedRow> rows = overlay.takeApplied(sweep::changed);
    for (int i = 0; i < duties.size(); i++) {
      duties.get(i).applied(rows);
    }
    proposals.applied();
    for (int i = 0; i < duties.size(); i++) {
      duties.get(i).replied(rows);
    }
  }

  /** Starts over with other data. To listeners, this looks like losing and regaining the lead. */
  public void reset() {
    duties.forEach(LeaderDuty::reset);
    sweep.restart();
    replica.node.leadershipChanged();
  }

  /** Ends the term, and replies to the waiting callers. */
  public void end() {
    overlay.end();
    duties.forEach(LeaderDuty::endWrites);
    proposals.end();
    duties.forEach(LeaderDuty::end);
    reads.end();
    duties.forEach(LeaderDuty::endReads);
    sweep.end();
    auditor.end();
    checkpointer.end();
    replica.node.leadershipChanged();
  }

  /** Runs a write once this leader may propose it, or else replies. */
  public void admit(Id id, Runnable write, Consumer<Reply> done) {
    if (isClosed()) {
      done.accept(ClientMessage.Blocked.ofClosedArc());
    } else if (!isSettled() || !overlay.covers(id)) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
    } else if (leadership.transfer.isInFlight() || leadership.isMerging()) {
      leadership.transfer.hold(replica.node.callers.bind(() -> admit(id, write, done)), done);
    } else {
      write.run();
    }
  }

  /** Returns a read that is rejected while the arc is closed. */
  public ReadQueue.Read unlessClosed(ReadQueue.Read request) {
    return reply -> {
      if (isClosed()) {
        reply.accept(ClientMessage.Blocked.ofClosedArc());
      } else {
        request.answer(reply);
      }
    };
  }

  /** Serves a read linearizably: under the lease, or else by {@link #readIndex}. */
  public void confirm(ReadQueue.Read request, Consumer<Reply> done) {
    LeaderLease lease = leadership.lease;
    if (!leadership.isCurrent() || !lease.isHeld()) {
      readIndex(request, done);
      return;
    }
    lease.use();
    request.answer(reply -> {
      if (lease.isHeld() || reply instanceof ClientMessage.NotLeader) {
        done.accept(reply);
      } else {
        readIndex(request, done);
      }
    });
  }

  /**
   * Serves a request that must see all that was committed before its arrival, and may be held.
   * Unlike {@link #confirm}, it does not prolong the lease.
   */
  public void confirmArrival(ReadQueue.Read request, Consumer<Reply> done) {
    if (leadership.isCurrent() && leadership.lease.isHeld()) {
      request.answer(done);
    } else {
      readIndex(request, done);
    }
  }

  /** Serves a read once a majority has confirmed that this node still led when it arrived. */
  public void readIndex(ReadQueue.Read request, Consumer<Reply> done) {
    if (leadership.members.mayReachMajority()) {
      reads.add(request, Math.max(replica.commit(), leadership.ownStart()), done);
      replica.touch();
    } else {
      done.accept(new ClientMessage.NoMajority());
    }
  }

  /**
   * Starts a request of this term once its rows are in memory, after the earlier ones for its id.
   */
  public void inOrder(Id id, int bytes, Reads rows, Runnable start, Consumer<Reply> done) {
    if (!replica.node.waiting.inOrder(id, bytes, inTerm(rows), inTerm(start, done))) {
      done.accept(new ClientMessage.Busy());
    }
  }

  /** Starts a request of this term once its rows are in memory. */
  public void inAnyOrder(int bytes, Reads rows, Runnable start, Consumer<Reply> done) {
    if (!replica.node.waiting.inAnyOrder(bytes, inTerm(rows), inTerm(start, done))) {
      done.accept(new ClientMessage.Busy());
    }
  }

  /** Serves a linearizable read of any rows. */
  public void readMany(int bytes, Reads rows, ReadQueue.Read request, Consumer<Reply> done) {
    inAnyOrder(bytes, rows, () -> confirm(unlessClosed(request), done), done);
  }

  /**
   * Serves a linearizable read whose walk over the rows changes nothing. A dry run that has missed
   * no row need not be repeated if the read can be answered at once.
   */
  public <W> void walk(
      int bytes,
      Function<StorageReader, W> walk,
      BiConsumer<W, Consumer<Reply>> answer,
      Consumer<Reply> done) {
    Rehearsal<W> rehearsal = new Rehearsal<>(replica, walk);
    ReadQueue.Read request = unlessClosed(reply -> answer.accept(rehearsal.result(), reply));
    inAnyOrder(
        bytes,
        rehearsal,
        () -> {
          confirm(request, done);
          // Reads that wait for a majority are limited only in number.
          rehearsal.forget();
        },
        done);
  }

  /** Continues a read for which leadership has been confirmed. */
  public void readApplied(Reads rows, ReadQueue.Read request, Consumer<Reply> done) {
    inAnyOrder(0, rows, () -> unlessClosed(request).answer(done), done);
  }

  private Reads inTerm(Reads rows) {
    return from -> {
      if (!overlay.hasEnded()) {
        rows.from(from);
      }
    };
  }

  private Runnable inTerm(Runnable start, Consumer<Reply> done) {
    return () -> {
      if (overlay.hasEnded()) {
        done.accept(ClientMessage.NotLeader.UNKNOWN);
      } else {
        start.run();
      }
    };
  }

  /** Serves a read once the whole log is applied, so that it sees every admitted write. */
  public void readAfterLog(ReadQueue.Read request, Consumer<Reply> done) {
    reads.add(request, Math.max(replica.log.last(), overlay.lastIndex()), done);
    replica.touch();
  }
}
