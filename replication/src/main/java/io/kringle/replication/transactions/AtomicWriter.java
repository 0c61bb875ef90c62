package io.kringle.replication.transactions;

import io.kringle.WriteCondition;
import io.kringle.replication.StorageReader;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.WriteOutcome.Written;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.arcs.leader.Proposals.Demand;
import io.kringle.replication.arcs.leader.Proposals.Operation;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.HeldRequests;
import io.kringle.replication.records.ProposedRecord;
import io.kringle.replication.records.RecordLeader;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.records.RecordRows;
import io.kringle.replication.transactions.TransactionMessage.AtomicReply;
import io.kringle.replication.transactions.TransactionMessage.AtomicReply.Verdict;
import io.kringle.replication.transactions.TransactionMessage.Validate;
import io.kringle.replication.transactions.TransactionMessage.WriteAtomically;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides the writes of a transaction that lie in one key range (arc) at its leader, all in one log
 * entry or none. The first key remembers a refusal too, or a late copy of the request could succeed
 * after its sender has given up.
 */
record AtomicWriter(ArcLeader leader, RecordLeader records, KnownIntents intents, KeyTurns turns) {
  /** The estimated heap that a waiting request takes for each key, without the key itself. */
  private static final int KEY_BYTES = 128;

  void write(WriteAtomically request, String token, Consumer<Reply> done) {
    if (!request.isWellFormed()) {
      done.accept(new AtomicReply(Verdict.SCATTERED, List.of(), leader.replica.known()));
      return;
    }
    Attempt attempt = new Attempt(request, token, done);
    leader.inAnyOrder(attempt.bytes, attempt::dryRun, attempt::admit, done);
  }

  private final class Attempt {
    private final Replica replica = leader.replica;
    private final Overlay overlay = leader.overlay;
    private final WriteAtomically request;
    private final RecordMessage.WriteRequest first;
    private final List<Write> writes;

    /** The keys of the writes, then those of the reads. */
    private final List<String> keys;

    private final List<Id> ids;
    private final String token;
    private final Consumer<Reply> done;
    private final int bytes;
    private final Demand demand;
    private final long until = replica.node.world.now() + HeldRequests.MAX_HOLD_NANOS;
    private final List<ProposedRecord> found = new ArrayList<>();
    private long entryBytes;

    Attempt(WriteAtomically request, String token, Consumer<Reply> done) {
      this.request = request;
      this.first = request.first();
      this.writes = request.writes();
      this.keys =
          Stream.concat(
                  writes.stream().map(Write::key), request.reads().stream().map(Validate::key))
              .toList();
      this.ids = keys.stream().map(Id::ofKey).toList();
      this.token = token;
      this.done = done;
      this.bytes =
          writes.stream().mapToInt(FieldRanges::bytes).sum()
              + keys.stream().mapToInt(key -> KEY_BYTES + key.length()).sum();
      this.demand =
          writes.stream()
                  .anyMatch(write -> write.value().isPresent() || !write.postings().isEmpty())
              ? Demand.DATA
              : Demand.NONE;
    }

    void dryRun(StorageReader reader) {
      long loaded = 0;
      for (int i = 0; i < keys.size() && loaded <= Overlay.MAX_ENTRY_BYTES; i++) {
        loaded +=
            i < writes.size()
                ? RecordRows.load(replica.node.codec, reader, ids.get(i), writes.get(i))
                : RecordRows.load(replica.node.codec, reader, ids.get(i), keys.get(i));
      }
    }

    void admit() {
      leader.admit(ids.get(0), this::propose, done);
    }

    private void propose() {
      Operation op = new Operation(first.op(), WriteAtomically.class, ids.get(0));
      if (leader.proposals.takeOver(op, done)) {
        return;
      }
      if (!read()) {
        done.accept(ClientMessage.NotLeader.UNKNOWN);
        return;
      }
      Optional<Reply> reply =
          found
              .get(0)
              .replyToDuplicate(first)
              .map(this::repeated)
              .or(() -> leader.proposals.refusal(demand, token, 1))
              .or(this::fullOutbox);
      if (reply.isPresent()) {
        done.accept(reply.get());
      } else if (!waitsForIntent()) {
        decide(op);
      }
    }

    private Optional<Reply> fullOutbox() {
      return IntStream.range(0, Math.min(writes.size(), found.size()))
          .filter(i -> !writes.get(i).postings().isEmpty())
          .mapToObj(i -> records.outboxes.refusal(found.get(i), writes.get(i)))
          .flatMap(Optional::stream)
          .findFirst();
    }

    /** Reads the leading records that can share an entry; returns false if one is corrupt. */
    private boolean read() {
      found.clear();
      entryBytes = 0;
      for (int i = 0; i < keys.size() && overlay.covers(ids.get(i)); i++) {
        Optional<ProposedRecord> record = ProposedRecord.read(leader, ids.get(i), keys.get(i));
        if (record.isEmpty()
            || (i < writes.size()
                && records.receipts.find(ids.get(i), writes.get(i)).isDamaged())) {
          return false;
        }
        entryBytes +=
            record.get().maxBytes(i < writes.size() ? FieldRanges.bytes(writes.get(i)) : 0);
        if (i > 0 && entryBytes > Overlay.MAX_ENTRY_BYTES) {
          break;
        }
        found.add(record.get());
      }
      return true;
    }

    private Reply repeated(Reply ofFirst) {
      if (!(ofFirst instanceof DataReply.WriteReply earlier)) {
        return ofFirst;
      }
      if (!(earlier.outcome() instanceof Written)) {
        return new AtomicReply(Verdict.CONFLICT, List.of(), earlier.applied());
      }
      List<Written> outcomes = new ArrayList<>();
      for (int i = 0; i < writes.size() && replica.range().contains(ids.get(i)); i++) {
        Optional<StoredState> state = RecordRows.read(replica, ids.get(i), keys.get(i));
        if (state.flatMap(it -> it.outcomeOf(first.op())).orElse(null) instanceof Written written) {
          outcomes.add(written);
        }
      }
      return new AtomicReply(
          Verdict.WRITTEN,
          outcomes.size() == writes.size() ? outcomes : List.of(),
          earlier.applied());
    }

    /**
     * The transaction holds nothing yet, so it may wait, unless the wait would end in a conflict.
     */
    private boolean waitsForIntent() {
      for (int i = 0; i < found.size(); i++) {
        if (found.get(i).isLocked()) {
          intents.note(keys.get(i), found.get(i).applied());
          boolean isBlind =
              i < writes.size() && writes.get(i).condition().equals(WriteCondition.NONE);
          if (isBlind) {
            found.clear();
            records.held.hold(keys.get(i), bytes, until, this::admit, done);
          }
          return isBlind;
        }
      }
      return false;
    }

    private void decide(Operation op) {
      long now = replica.clock.now();
      List<Written> outcomes = new ArrayList<>();
      Verdict verdict = judge(now, outcomes);
      long index = overlay.reserve(entryBytes);
      int rowBytes = 0;
      if (verdict == Verdict.WRITTEN) {
        for (int i = 0; i < writes.size(); i++) {
          rowBytes += found.get(i).write(first, writes.get(i), outcomes.get(i), now);
          records.receipts.note(found.get(i), writes.get(i), outcomes.get(i));
        }
      } else {
        outcomes.clear();
        rowBytes = found.get(0).write(first, first.write(), new WriteOutcome.Contended(), now);
      }
      Reply reply = new AtomicReply(verdict, outcomes, index);
      leader.proposals.await(
          op,
          leader.proposals.charge(demand, token, 1, bytes),
          bytes + rowBytes,
          () -> reply,
          done);
      if (verdict == Verdict.WRITTEN) {
        keys.forEach(key -> turns.release(key, first.turn()));
      }
    }

    private Verdict judge(long now, List<Written> outcomes) {
      if (found.size() < keys.size() || entryBytes > Overlay.MAX_ENTRY_BYTES) {
        return Verdict.SCATTERED;
      }
      for (int i = 0; i < writes.size(); i++) {
        if (records.receipts.find(ids.get(i), writes.get(i)).value().isPresent()) {
          // The separate prepare reports the key as used.
          return Verdict.SCATTERED;
        }
        WriteOutcome outcome = found.get(i).evaluate(writes.get(i), now);
        if (found.get(i).isLocked()
            || turns.isTakenByOther(keys.get(i), first.turn())
            || outcome instanceof WriteOutcome.Conflict) {
          return Verdict.CONFLICT;
        }
        if (!(outcome instanceof Written written)) {
          return Verdict.SCATTERED;
        }
        outcomes.add(written);
      }
      for (int i = 0; i < request.reads().size(); i++) {
        if (!request.reads().get(i).holds(found.get(writes.size() + i).state(), now)) {
          return Verdict.CONFLICT;
        }
      }
      return Verdict.WRITTEN;
    }
  }
}
