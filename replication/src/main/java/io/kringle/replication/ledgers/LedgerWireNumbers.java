package io.kringle.replication.ledgers;

import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Schema;

/** Assigns the numbers that identify the messages of ledgers on the wire. */
public final class LedgerWireNumbers {
  private LedgerWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(160, LedgerMessage.Add.class)
        .addCarried(181, LedgerMessage.ReadLedger.class)
        .addCarried(182, LedgerMessage.Retain.class)
        .addCarried(184, LedgerMessage.Retained.class)
        .addCarried(185, LedgerMessage.LedgerPage.class)
        .addCarried(340, LedgerMessage.DescribeLedger.class)
        .addCarried(341, LedgerMessage.LedgerSummary.class)
        .add(342, Ledgers.Summary.class)
        .addCarried(345, LedgerMessage.AddAll.class)
        .addCarried(346, LedgerMessage.AddAllReply.class)
        .add(502, LedgerName.class);
  }
}
