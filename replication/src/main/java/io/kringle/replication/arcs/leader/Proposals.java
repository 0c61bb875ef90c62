package io.kringle.replication.arcs.leader;

import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.replication.context.QueueShares;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.raft.Effects;
import io.kringle.replication.raft.Quorum;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tracks the operations that the leader has appended but not yet applied, in log order. Beyond
 * {@value #MAX_PENDING} operations or about {@value #MAX_BYTES} bytes, and under {@link
 * WritePressure}, callers must retry. So must a token that has had its share.
 */
public final class Proposals {
  private static final int MAX_PENDING = 4_096;
  private static final long MAX_BYTES = 16L * 1024 * 1024;

  private final Replica replica;
  private final Quorum members;
  private final Deque<Proposal> inOrder = new ArrayDeque<>();
  private final Map<Operation, Proposal> byOperation = new HashMap<>();
  private final QueueShares shares = new QueueShares(MAX_PENDING, MAX_BYTES);
  private final Supplier<String> caller;

  /**
   * Identifies an operation. Its sender chooses the id, so the id alone could match a request of
   * another type or for another target, whose reply would not fit.
   */
  private record Operation(OpId id, Class<? extends Entry> type, Optional<Id> target) {}

  private static final class Proposal {
    final long index;
    final int bytes;
    final String payer;
    final Operation op;
    Consumer<Reply> done;

    Proposal(long index, int bytes, String payer, Operation op, Consumer<Reply> done) {
      this.index = index;
      this.bytes = bytes;
      this.payer = payer;
      this.op = op;
      this.done = done;
    }
  }

  Proposals(Replica replica, Quorum members) {
    this.replica = replica;
    this.members = members;
    this.caller = replica.node.callers::token;
  }

  int size() {
    return inOrder.size();
  }

  /** The origin rejects such a write earlier; in the log it would fit no message. */
  public boolean isTooLarge(int bytes) {
    return bytes > ReplicationConfig.MAX_RECORD_BYTES;
  }

  /** If the operation is pending, redirects its reply to this retry, and returns true. */
  public boolean takeOver(OpId op, Class<? extends Entry> type, Id target, Consumer<Reply> done) {
    Optional<Proposal> twin =
        Optional.ofNullable(byOperation.get(new Operation(op, type, Optional.of(target))));
    twin.ifPresent(
        each -> {
          each.done.accept(new ClientMessage.Dropped());
          each.done = done;
        });
    return twin.isPresent();
  }

  /** Appends an entry for a new operation; if that is rejected, replies and returns false. */
  public boolean propose(OpId op, Entry entry, Consumer<Reply> done) {
    return propose(entry, FairShare.ANONYMOUS, Collections.singletonMap(op, done));
  }

  /** Appends an entry for several new operations, given in the order of the entry. */
  public boolean propose(Entry entry, String token, Map<OpId, Consumer<Reply>> operations) {
    String payer = shares.payer(operations.size(), caller);
    Optional<Reply> refusal = refusal(entry, token, payer, operations.size());
    if (refusal.isPresent()) {
      operations.values().forEach(done -> done.accept(refusal.get()));
      return false;
    }
    Bytes encoded = Bytes.of(replica.node.codec.encode(entry));
    if (takesShare(entry)) {
      replica.node.spaceShares.count(token, operations.size(), encoded.size());
    }
    replica.append(entry, encoded);
    int share = encoded.size() / operations.size();
    Optional<Id> target = entry.targetId();
    operations.forEach(
        (id, done) -> {
          Operation op = new Operation(id, entry.getClass(), target);
          Proposal proposal = new Proposal(replica.log.last(), share, payer, op, done);
          inOrder.add(proposal);
          byOperation.put(op, proposal);
          shares.add(payer, share);
        });
    return true;
  }

  /** Returns the reason why an entry cannot be proposed now, if any. */
  public Optional<Reply> refusal(Entry entry, String token) {
    return refusal(entry, token, shares.payer(1, caller), 1);
  }

  private Optional<Reply> refusal(Entry entry, String token, String payer, int operations) {
    if (!members.mayReachMajority()) {
      return Optional.of(new ClientMessage.NoMajority());
    }
    if (entry.hasValue() && !members.haveSpace()) {
      return Optional.of(outOfSpace());
    }
    Optional<String> hadShare =
        takesShare(entry) ? replica.node.spaceShares.refusal(token) : Optional.empty();
    if (hadShare.isPresent()) {
      return Optional.of(new ClientMessage.OutOfSpace(hadShare.get()));
    }
    boolean isFull = !shares.admits(payer, operations);
    return isFull || !members.arePressuresBelow(delayingPressure(entry))
        ? Optional.of(new ClientMessage.Busy())
        : Optional.empty();
  }

  /** Whether an entry counts against a token's share of space. Disposable data yields anyway. */
  private boolean takesShare(Entry entry) {
    return replica.node.spaceShares.isCounting() && entry.hasValue() && !entry.isDisposable();
  }

  /** Returns the pressure from which an entry must wait. */
  private static WritePressure delayingPressure(Entry entry) {

    return entry.hasValue() && !entry.isUrgent() ? WritePressure.HIGH : WritePressure.STALLED;
  }

  private ClientMessage.OutOfSpace outOfSpace() {
    // The limits of the other members are not known here.
    String cause =
        replica.node.spaceLevel() == SpaceLevel.OK
            ? "most replicas of this key are out of space (store.reserve or store.memory-share)"
            : "the replicas of this key have " + replica.node.space().describeLimit();
    return new ClientMessage.OutOfSpace("Write rejected: " + cause + ".");
  }

  /** Replies to the callers of applied entries. */
  void applied(List<Effects.Outcome> outcomes) {
    for (Effects.Outcome outcome : outcomes) {
      if (!inOrder.isEmpty() && inOrder.peekFirst().index == outcome.index()) {
        Proposal first = inOrder.removeFirst();
        shares.remove(first.payer, first.bytes);
        byOperation.remove(first.op);
        first.done.accept(outcome.reply());
      }
    }
  }

  /** Drops all operations at the end of the term; the next leader may still commit them. */
  void end() {
    while (!inOrder.isEmpty()) {
      inOrder.removeFirst().done.accept(new ClientMessage.Dropped());
    }
    byOperation.clear();
    replica.state.rows.forgetReadAhead();
  }
}
