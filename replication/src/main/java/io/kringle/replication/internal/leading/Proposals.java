package io.kringle.replication.internal.leading;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.internal.consensus.LogApplier;
import io.kringle.replication.internal.consensus.Quorum;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.FieldRanges;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.replication.messages.OpId;
import io.kringle.replication.messages.RecordMessage;
import io.kringle.replication.messages.StoredState;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Operations that the leader has appended to its log and not applied yet, in the order of the log.
 * At most {@value #MAX_PENDING} of them, and about {@value #MAX_BYTES} bytes; what comes beyond
 * that is told to try again.
 */
final class Proposals {
  private static final int MAX_PENDING = 4_096;
  private static final long MAX_BYTES = 16L * 1024 * 1024;

  private final Replica replica;
  private final Quorum members;
  private final Deque<Proposal> inOrder = new ArrayDeque<>();
  private final Map<OpId, Proposal> byOperation = new HashMap<>();
  private long bytes;

  private static final class Proposal {
    final long index;
    final int bytes;
    final OpId op;
    Consumer<ClientMessage.Reply> done;

    Proposal(long index, int bytes, OpId op, Consumer<ClientMessage.Reply> done) {
      this.index = index;
      this.bytes = bytes;
      this.op = op;
      this.done = done;
    }
  }

  Proposals(Replica replica, Quorum members) {
    this.replica = replica;
    this.members = members;
  }

  int size() {
    return inOrder.size();
  }

  /**
   * Appends a write, unless it is known already: waiting here, or remembered by its record. Nothing
   * else needs a look, for before this term's first entry was applied no write is taken in.
   */
  void write(Id id, RecordMessage.WriteRequest request, Consumer<ClientMessage.Reply> done) {
    if (takeOver(request.op(), done)) {
      return;
    }
    if (isTooLarge(FieldRanges.bytes(request.write()))) {
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    Optional<StoredState> known = replica.readAhead(id, request.write().key());
    if (known.isEmpty()) {
      replica.damaged(id);
      done.accept(ClientMessage.NotLeader.UNKNOWN);
      return;
    }
    StoredState state = known.get();
    Optional<WriteOutcome> earlier = state.outcomeOf(request.op());
    if (earlier.isPresent()) {
      done.accept(new RecordMessage.WriteReply(earlier.get(), replica.known()));
    } else if (state.hasEnded(request.op()) || state.mayForget(request.born())) {
      done.accept(new RecordMessage.Forgotten(replica.known()));
    } else {
      Entry entry =
          new Entry.Put(
              replica.term(),
              request.op(),
              request.write(),
              replica.clock.now(),
              request.endedBefore());
      propose(request.op(), entry, done);
    }
  }

  /** An origin turns it away before; logged, it would fit no message to the members. */
  boolean isTooLarge(int bytes) {
    return bytes > ReplicationConfig.MAX_RECORD_BYTES;
  }

  /** Whether an operation waits here already; if so, this try of it is told, and no other. */
  boolean takeOver(OpId op, Consumer<ClientMessage.Reply> done) {
    Optional<Proposal> twin = Optional.ofNullable(byOperation.get(op));
    twin.ifPresent(
        each -> {
          each.done.accept(new ClientMessage.Dropped());
          each.done = done;
        });
    return twin.isPresent();
  }

  /**
   * Appends an entry for an operation that is not known here, if there is room and a majority may
   * be reached.
   *
   * @return whether it did; if not, {@code done} was told why
   */
  boolean propose(OpId op, Entry entry, Consumer<ClientMessage.Reply> done) {
    return propose(entry, Collections.singletonMap(op, done));
  }

  /**
   * As above, for an entry of several operations.
   *
   * @param operations in the order in which the entry has them; none of them known here
   */
  boolean propose(Entry entry, Map<OpId, Consumer<ClientMessage.Reply>> operations) {
    Optional<ClientMessage.Reply> refusal = refusal(entry);
    if (refusal.isPresent()) {
      operations.values().forEach(done -> done.accept(refusal.get()));
      return false;
    }
    Bytes encoded = Bytes.of(replica.node.codec.encode(entry));
    replica.append(entry, encoded);
    int share = encoded.size() / operations.size();
    operations.forEach((op, done) -> await(new Proposal(replica.log.last(), share, op, done)));
    return true;
  }

  /** Why an entry cannot be proposed now; empty if it can. */
  Optional<ClientMessage.Reply> refusal(Entry entry) {
    if (!members.mayReachMajority()) {
      return Optional.of(new ClientMessage.NoMajority());
    }
    if (entry.hasValue() && !members.haveSpace()) {
      return Optional.of(outOfSpace());
    }
    boolean isFull = inOrder.size() >= MAX_PENDING || bytes >= MAX_BYTES;
    return isFull ? Optional.of(new ClientMessage.Busy()) : Optional.empty();
  }

  private ClientMessage.OutOfSpace outOfSpace() {
    // The limits of the other members are not known here.
    String cause =
        replica.node.spaceLevel() == SpaceLevel.OK
            ? "most replicas of this key are out of space (store.reserve or store.memory-share)"
            : "the replicas of this key have " + replica.node.space().describeLimit();
    return new ClientMessage.OutOfSpace("Write rejected: " + cause + ".");
  }

  private void await(Proposal proposal) {
    inOrder.add(proposal);
    byOperation.put(proposal.op, proposal);
    bytes += proposal.bytes;
  }

  /**
   * Tells the callers what became of the entries that were applied.
   *
   * @param audiences how many hear of the items that these entries have added
   */
  void applied(List<LogApplier.Outcome> outcomes, Map<Long, Integer> audiences) {
    for (LogApplier.Outcome outcome : outcomes) {
      if (!inOrder.isEmpty() && inOrder.peekFirst().index == outcome.index()) {
        Proposal first = inOrder.removeFirst();
        bytes -= first.bytes;
        byOperation.remove(first.op);
        first.done.accept(reply(outcome, audiences));
      }
    }
  }

  private static ClientMessage.Reply reply(
      LogApplier.Outcome outcome, Map<Long, Integer> audiences) {
    return outcome.reply() instanceof LedgerMessage.Added added
        ? added.to(audiences.getOrDefault(outcome.index(), 0))
        : outcome.reply();
  }

  /** The term is over: the next leader may go on with them, or not. */
  void end() {
    while (!inOrder.isEmpty()) {
      inOrder.removeFirst().done.accept(new ClientMessage.Dropped());
    }
    byOperation.clear();
    replica.forgetReadAhead();
  }
}
