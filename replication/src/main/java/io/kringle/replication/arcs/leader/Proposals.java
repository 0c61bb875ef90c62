package io.kringle.replication.arcs.leader;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WritePressure;
import io.kringle.replication.context.QueueShares;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.raft.Quorum;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the operations that the leader has decided but not yet applied, in log order. Beyond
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

  private final Overlay overlay;

  /**
   * Identifies an operation. Its sender chooses the id, so the id alone could match a request of
   * another type or for another target, whose reply would not fit.
   */
  public record Operation(OpId id, Class<?> type, Id target) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Operation op
          && id.equals(op.id)
          && type == op.type
          && target.equals(op.target);
    }

    @Override
    public int hashCode() {
      return 31 * id.hashCode() + target.hashCode();
    }
  }

  /**
   * The admission rules of a change under low disk space or write pressure.
   *
   * @param addsData whether it is rejected when space has run out
   * @param isUrgent whether it must not wait behind a backlog of other data
   * @param isDisposable whether the ring can do without its data
   */
  public record Demand(boolean addsData, boolean isUrgent, boolean isDisposable) {
    public static final Demand DATA = new Demand(true, false, false);
    public static final Demand NONE = new Demand(false, false, false);
  }

  private static final class Proposal {
    final long index;
    final int bytes;
    final String payer;
    final @Nullable Operation op;
    final Supplier<Reply> reply;
    Consumer<Reply> done;

    Proposal(
        long index,
        int bytes,
        String payer,
        @Nullable Operation op,
        Supplier<Reply> reply,
        Consumer<Reply> done) {
      this.index = index;
      this.bytes = bytes;
      this.payer = payer;
      this.op = op;
      this.reply = reply;
      this.done = done;
    }
  }

  Proposals(Replica replica, Quorum members, Overlay overlay) {
    this.replica = replica;
    this.members = members;
    this.overlay = overlay;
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
  public boolean takeOver(Operation op, Consumer<Reply> done) {
    Proposal twin = byOperation.get(op);
    if (twin != null) {
      twin.done.accept(new ClientMessage.Dropped());
      twin.done = done;
    }
    return twin != null;
  }

  public boolean isPending(Operation op) {
    return byOperation.containsKey(op);
  }

  /** Accounts for a change that was just added to the overlay. Returns who pays for its wait. */
  public String charge(Demand demand, String token, int operations, int bytes) {
    if (demand.addsData()) {
      overlay.addsData();
    }
    if (takesShare(demand)) {
      replica.node.spaceShares.count(token, operations, bytes);
    }
    return shares.payer(operations, caller);
  }

  /**
   * Replies once the latest change is applied. Its result rests on the overlay, so no caller may
   * learn it earlier, even if it is a conflict.
   */
  public void await(
      @Nullable Operation op,
      String payer,
      int bytes,
      Supplier<Reply> reply,
      Consumer<Reply> done) {
    if (overlay.hasEnded()) {
      done.accept(new ClientMessage.Dropped());
      return;
    }
    Proposal proposal = new Proposal(overlay.lastIndex(), bytes, payer, op, reply, done);
    inOrder.add(proposal);
    replica.node.callers.replicate(replica.node.world.now());
    if (op != null) {
      byOperation.put(op, proposal);
    }
    shares.add(payer, bytes);
  }

  /** Returns why a change cannot be proposed now, if so. Ask before the overlay is changed. */
  public Optional<Reply> refusal(Demand demand, String token, int operations) {
    if (!members.mayReachMajority() || replica.isFounding()) {
      return Optional.of(new ClientMessage.NoMajority());
    }
    if (demand.addsData() && !members.haveSpace()) {
      return Optional.of(outOfSpace());
    }
    Optional<String> hadShare =
        takesShare(demand) ? replica.node.spaceShares.refusal(token) : Optional.empty();
    if (hadShare.isPresent()) {
      return Optional.of(new ClientMessage.OutOfSpace(hadShare.get()));
    }
    boolean isFull = !shares.admits(shares.payer(operations, caller), operations);
    return isFull || !members.arePressuresBelow(delayingPressure(demand))
        ? Optional.of(new ClientMessage.Busy())
        : Optional.empty();
  }

  /** Whether a change counts against a token's share of space. Disposable data yields anyway. */
  private boolean takesShare(Demand demand) {
    return replica.node.spaceShares.isCounting() && demand.addsData() && !demand.isDisposable();
  }

  /** Returns the pressure from which a change must wait. */
  private static WritePressure delayingPressure(Demand demand) {
    return demand.addsData() && !demand.isUrgent() ? WritePressure.HIGH : WritePressure.STALLED;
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
  void applied() {
    while (!inOrder.isEmpty() && inOrder.getFirst().index <= replica.applied()) {
      Proposal first = inOrder.removeFirst();
      shares.remove(first.payer, first.bytes);
      byOperation.remove(first.op);
      Reply reply = first.reply.get();
      first.done.accept(reply);
    }
  }

  /** Drops all operations at the end of the term; the next leader may still commit them. */
  void end() {
    while (!inOrder.isEmpty()) {
      inOrder.removeFirst().done.accept(new ClientMessage.Dropped());
    }
    byOperation.clear();
  }
}
