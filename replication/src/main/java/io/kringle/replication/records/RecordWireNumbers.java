package io.kringle.replication.records;

import io.kringle.replication.KeyScan;
import io.kringle.replication.UpdateAttempt;
import io.kringle.ring.Schema;

/** Assigns the numbers that identify the messages of records on the wire. */
public final class RecordWireNumbers {
  private RecordWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(136, RecordMessage.Read.class)
        .addCarried(137, RecordMessage.WriteRequest.class)
        .addCarried(147, RecordMessage.ReadStale.class)
        .addCarried(148, RecordMessage.ScanRequest.class)
        .addCarried(154, KeyScan.Listed.class)
        .addCarried(155, RecordMessage.ReadAll.class)
        .addCarried(156, RecordMessage.ReadAllReply.class)
        .addCarried(157, RecordMessage.ReadAllReply.At.class)
        .addCarried(158, RecordMessage.WriteAll.class)
        .addCarried(344, RecordMessage.KeyPage.class)
        .add(349, UpdateAttempt.class)
        .addCarried(528, RecordMessage.ReadAttached.class)
        .addCarried(529, RecordMessage.AttachedReply.class);
    RecordPermissions.declare(schema);
  }
}
