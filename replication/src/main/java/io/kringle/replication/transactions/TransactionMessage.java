package io.kringle.replication.transactions;

import static io.kringle.common.access.Role.WRITE;

import io.kringle.common.Ranges;
import io.kringle.common.access.GatewayCallers;
import io.kringle.replication.Edit;
import io.kringle.replication.Transactions;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.records.RecordPermissions;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Codec;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A request of a transaction, or its reply. Independent writes are those of records. */
public sealed interface TransactionMessage extends ClientMessage {

  /** Reads a key once it has no intent; with a turn, after the leader has granted it. */
  record Observe(String key, Optional<Transactions.TurnRequest> turn)
      implements TransactionMessage, SentOnce {
    public Observe {
      FieldRanges.require(FieldRanges.validateKey(key));
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(new SlowLog.Subject("transaction read", GatewayCallers.record(key)));
    }
  }

  /**
   * A record, the applied index at which it was read, and the highest ticket that its leader has
   * seen.
   */
  record Observed(DataReply.ReadReply record, long index, long lastTicket)
      implements TransactionMessage, Reply {
    public Observed {
      Ranges.notNegative("an index", index);
      Ranges.number("a ticket", lastTicket);
    }

    @Override
    public long valueBytes() {
      return record.bytes();
    }
  }

  /**
   * Asks, without waiting, whether a record has no intent and has not changed since it was read.
   *
   * @param turn the turn that ends with this request; 0: none
   */
  record Validate(String key, long version, long index, long turn)
      implements TransactionMessage, SentOnce {
    public Validate {
      FieldRanges.require(FieldRanges.validateKey(key));
    }

    static Validate of(Transactions.Observation read, long turn) {
      return new Validate(read.key(), read.record().version(), read.index(), turn);
    }

    /**
     * Checks a record at the arc's time. A key without a version may have had a value meanwhile,
     * whose tombstone is already collected.
     */
    boolean holds(StoredState state, long now) {
      return state.intent().isEmpty()
          && state.version() == version
          && !state.isExpired(now)
          && (version > 0 || !state.mayForget(index));
    }
  }

  /** The reply to {@link Validate}. */
  record Validated(boolean isUnchanged) implements TransactionMessage, Reply {}

  /**
   * Makes all of these writes in one log entry, or none: a whole transaction, or the prepares in
   * the arc of its primary.
   *
   * @param first identifies the operation; its record remembers the result
   * @param reads the records that must be unchanged
   */
  record WriteAtomically(RecordMessage.WriteRequest first, List<Write> others, List<Validate> reads)
      implements TransactionMessage, Mutation, SentOnce {
    public WriteAtomically {
      others = Ranges.atMost("writes", Transactions.MAX_KEYS - 1, others);
      reads = Ranges.atMost("reads", Transactions.MAX_KEYS, reads);
      for (Write write : others) {
        FieldRanges.require(FieldRanges.validateKey(write.key()));
        FieldRanges.require(FieldRanges.validateTtl(write.timeToLive()));
      }
    }

    public List<Write> writes() {
      return Stream.concat(Stream.of(first.write()), others.stream()).toList();
    }

    /** Whether the keys are distinct, and the writes are only prepares or only plain ones. */
    boolean isWellFormed() {
      Set<String> keys = new HashSet<>();
      boolean prepares = first.write().is(Edit.Prepare.class);
      return writes().stream()
          .allMatch(write ->
              keys.add(write.key())
                  && (prepares
                      ? write.is(Edit.Prepare.class)
                      : write.edit().isEmpty() || write.is(Edit.KeepExpiry.class)));
    }

    @Override
    public WriteAtomically bornAt(long applied) {
      return new WriteAtomically(first.bornAt(applied), others, reads);
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(
          new SlowLog.Subject(
                  "transaction commit", GatewayCallers.record(first.key()), first.token())
              .andMore(others.size()));
    }
  }

  /** The reply to {@link WriteAtomically}, with the outcome of each write if all took effect. */
  record AtomicReply(Verdict verdict, List<WriteOutcome.Written> outcomes, long applied)
      implements TransactionMessage, Reply {
    /** Whether the writes were committed, and if not, why. */
    public enum Verdict {
      /** All have taken effect. If the outcomes are missing, the leader no longer knows them. */
      WRITTEN,
      /** None has, because a record has changed or belongs to another transaction. */
      CONFLICT,
      /**
       * None has, and they must be sent one by one: they do not fit one arc or one entry, or one is
       * fenced.
       */
      SCATTERED
    }

    public AtomicReply {
      outcomes = Ranges.atMost("outcomes", Transactions.MAX_KEYS, outcomes);
      Ranges.notNegative("an index", applied);
    }

    @Override
    public long appliedIndex() {
      return applied;
    }
  }

  /** Registers the type numbers of these messages, and what a client needs to send them. */
  static void register(Schema schema) {
    schema
        .add(509, Transactions.TurnRequest.class)
        .addCarried(510, Observe.class)
        .addCarried(511, Observed.class)
        .addCarried(512, Validate.class)
        .addCarried(513, Validated.class)
        .addCarried(543, WriteAtomically.class)
        .addCarried(544, AtomicReply.class);
    schema
        .allowFromClients(Observe.class, TransactionMessage::observe)
        .allowFromClients(Validate.class, validate -> RecordPermissions.read(validate.key()))
        .allowFromClients(WriteAtomically.class, TransactionMessage::write);
  }

  /** A reader chooses its own ticket, so a writer needs a claim that no reader can make. */
  private static Requirement observe(Observe request) {
    Requirement read = RecordPermissions.read(request.key());
    return request.turn().filter(Transactions.TurnRequest::isOverdue).isPresent()
        ? read.and(Requirement.role(WRITE))
        : read;
  }

  private static Requirement write(WriteAtomically request) {
    OpId op = request.first().op();
    return RecordPermissions.write(request.first())
        .and(
            Requirement.each(
                request.others(),
                write -> RecordPermissions.write(new RecordMessage.WriteRequest(op, write, 0, 0))))
        .and(Requirement.each(request.reads(), read -> RecordPermissions.read(read.key())));
  }
}
