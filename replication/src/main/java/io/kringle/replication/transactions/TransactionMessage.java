package io.kringle.replication.transactions;

import static io.kringle.common.access.Role.WRITE;

import io.kringle.common.Ranges;
import io.kringle.replication.Transactions;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.records.RecordPermissions;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import java.util.Optional;

/** A read of a transaction, or its reply. Its writes are {@link RecordMessage.WriteRequest}s. */
public sealed interface TransactionMessage extends ClientMessage {

  /** Reads a key once it has no intent; with a turn, after the leader has granted it. */
  record Observe(String key, Optional<Transactions.TurnRequest> turn)
      implements TransactionMessage, SentOnce {
    public Observe {
      FieldRanges.require(FieldRanges.validateKey(key));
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
  }

  /** The reply to {@link Validate}. */
  record Validated(boolean isUnchanged) implements TransactionMessage, Reply {}

  /** Registers the type numbers of these messages, and what a client needs to send them. */
  static void register(Schema schema) {
    schema
        .add(509, Transactions.TurnRequest.class)
        .addCarried(510, Observe.class)
        .addCarried(511, Observed.class)
        .addCarried(512, Validate.class)
        .addCarried(513, Validated.class);
    schema
        .allowFromClients(Observe.class, TransactionMessage::observe)
        .allowFromClients(Validate.class, validate -> RecordPermissions.read(validate.key()));
  }

  /** A reader chooses its own ticket, so a writer needs a claim that no reader can make. */
  private static Requirement observe(Observe request) {
    Requirement read = RecordPermissions.read(request.key());
    return request.turn().filter(Transactions.TurnRequest::isOverdue).isPresent()
        ? read.and(Requirement.role(WRITE))
        : read;
  }
}
