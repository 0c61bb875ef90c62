package io.kringle.replication.records;

import io.kringle.common.Deduplication;
import io.kringle.common.RequestKey;
import io.kringle.replication.Edit;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.arcs.leader.Overlay;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.RowRead;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the outcomes of writes with an idempotency key, at the leader. A receipt is a row at
 * the id of its record, so it moves with the record, and takes no heap whatever the rate.
 *
 * <p>Invariant: a receipt is stored in the entry that gives its write effect. For a transaction
 * with intents, that is the entry that applies the intent, and until then the record is locked.
 */
public final class WriteReceipts {
  /** This many new receipts are worth a sweep as soon as they have expired. */
  private static final int SWEEP_THRESHOLD = 10_000;

  private static final RowRead<Stored.WriteReceipt> NONE = new RowRead<>(Optional.empty(), false);

  private final ArcLeader leader;
  private long unswept;
  private long sweptAt;

  WriteReceipts(ArcLeader leader) {
    this.leader = leader;
    sweptAt = leader.replica.clock.now();
  }

  /** Reads the receipt for a write's key. If it is corrupt, this node steps down. */
  public RowRead<Stored.WriteReceipt> find(Id id, Write write) {
    if (write.once().isEmpty()) {
      return NONE;
    }
    RowRead<Stored.WriteReceipt> row =
        leader.overlay.read(
            leader.replica.node.storage,
            Stored.WriteReceipt.class,
            id,
            StorageKeys.ofReceipt(id, write.once().get()));
    if (row.isDamaged()) {
      leader.replica.damaged(id);
    }
    return row;
  }

  /** Returns the outcome of a write whose key has a receipt. */
  static WriteOutcome replay(Stored.WriteReceipt receipt, Write write) {
    return write.is(Edit.Prepare.class)
            || receipt.fingerprint() != write.once().orElseThrow().fingerprint()
        ? new WriteOutcome.KeyUsed()
        : receipt.outcome();
  }

  /**
   * Adds the receipt that the outcome of a write calls for, to the entry that has been reserved.
   */
  public void note(ProposedRecord before, Write write, WriteOutcome outcome) {
    if (write.once().isPresent() && !write.is(Edit.Prepare.class)) {
      RequestKey key = write.once().get();
      store(before.id(), key, key.fingerprint(), outcome);
    } else if (write.edit().orElse(null) instanceof Edit.Settle settle
        && settle.step() == Edit.Settle.Step.APPLY
        && outcome.equals(new WriteOutcome.Settled(true))) {
      Intent intent = before.state().intent().orElseThrow();
      WriteOutcome written =
          new WriteOutcome.Written(intent.version(), before.state().value().isEmpty());
      intent
          .write()
          .flatMap(Write::once)
          .ifPresent(key -> store(before.id(), key, key.fingerprint(), written));
    }
  }

  /** Adds a receipt to the entry that has been reserved. */
  void store(Id id, RequestKey key, long fingerprint, WriteOutcome outcome) {
    long expires = leader.replica.clock.now() + Deduplication.MIN_WINDOW.toMillis();
    Overlay overlay = leader.overlay;
    overlay.count(Stored.WriteReceipt.BYTES);
    overlay.put(
        id,
        StorageKeys.ofReceipt(id, key),
        new Stored.WriteReceipt(overlay.lastIndex(), fingerprint, outcome, expires),
        0);
    unswept++;
  }

  boolean needsSweep() {
    return unswept >= SWEEP_THRESHOLD
        && leader.replica.clock.now() - sweptAt >= Deduplication.MIN_WINDOW.toMillis();
  }

  void sweepBegins() {
    unswept = 0;
    sweptAt = leader.replica.clock.now();
  }

  /** Removes the expired receipts among some rows. */
  void sweep(List<DecodedRow> rows) {
    for (DecodedRow row : rows) {
      if (row.value() instanceof Stored.WriteReceipt receipt
          && receipt.expires() < leader.replica.clock.now()
          && leader.overlay.covers(row.id())
          && !leader.overlay.contains(row.key())) {
        leader.overlay.take(Stored.WriteReceipt.BYTES);
        leader.overlay.put(row.id(), row.key(), null, 0);
        leader.overlay.freesSpace();
      }
    }
  }
}
