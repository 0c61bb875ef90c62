package io.kringle.replication.transactions;

import static io.kringle.common.access.Role.WRITE;

import io.kringle.replication.Transactions;
import io.kringle.replication.records.RecordPermissions;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;

/** Assigns the numbers that identify the messages of transactions on the wire. */
public final class TransactionWireNumbers {
  private TransactionWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .add(509, Transactions.TurnRequest.class)
        .addCarried(510, TransactionMessage.Observe.class)
        .addCarried(511, TransactionMessage.Observed.class)
        .addCarried(512, TransactionMessage.Validate.class)
        .addCarried(513, TransactionMessage.Validated.class);
    schema
        .allowFromClients(TransactionMessage.Observe.class, TransactionWireNumbers::observe)
        .allowFromClients(
            TransactionMessage.Validate.class, validate -> RecordPermissions.read(validate.key()));
  }

  /** A reader chooses its own ticket, so a writer needs a claim that no reader can make. */
  private static Requirement observe(TransactionMessage.Observe request) {
    Requirement read = RecordPermissions.read(request.key());
    return request.turn().filter(Transactions.TurnRequest::isOverdue).isPresent()
        ? read.and(Requirement.role(WRITE))
        : read;
  }
}
