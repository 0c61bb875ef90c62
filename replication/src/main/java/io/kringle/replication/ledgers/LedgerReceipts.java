package io.kringle.replication.ledgers;

import io.kringle.common.Deduplication;
import io.kringle.common.RequestKey;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.ledgers.LedgerMessage.Add;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.ClientMessage.Reply;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Recognizes repeated items by their idempotency key or their outbox position, at the leader of a
 * ledger (an append-only log). The receipts are rows, so they take no heap whatever the rate.
 *
 * <p>Invariant: a receipt is stored in the entry of its item.
 */
final class LedgerReceipts {
  /** An upper bound of a row. */
  static final int ROW_BYTES = 192;

  /** This many new receipts are worth a sweep as soon as they have expired. */
  private static final int SWEEP_THRESHOLD = 10_000;

  private final ArcLeader leader;
  private final LedgerReader proposed;
  private long unswept;
  private long sweptAt;

  LedgerReceipts(ArcLeader leader, LedgerReader proposed) {
    this.leader = leader;
    this.proposed = proposed;
    this.sweptAt = leader.replica.clock.now();
  }

  /** Reads what {@link Draft#admit} will read. */
  static void dryRun(LedgerReader reader, Add add, Id id) {
    for (int item = 0; item < add.ops().size(); item++) {
      if (add.ops().get(item).isNamed()) {
        Optional<OutboxPosition> position = add.positionOf(item);
        OpId key = keyOf(add.ops().get(item), position);
        var _ = reader.receipt(id, StorageKeys.ofReceipt(id, key, position.isPresent()));
      }
    }
  }

  private static OpId keyOf(OpId op, Optional<OutboxPosition> position) {
    return position.map(each -> new OpId(each.sender().high(), each.sender().middle())).orElse(op);
  }

  Draft draft(Add add, Id id) {
    return new Draft(add, id);
  }

  /** The receipts for the new items of one request. */
  final class Draft {
    private final Add add;
    private final Id id;
    private final Map<String, LedgerItems.Receipt> staged = new LinkedHashMap<>();

    /** Spares {@link #admit} the read of {@link #isReused}. */
    private final Map<String, Optional<LedgerItems.Receipt>> read = new LinkedHashMap<>();

    private Draft(Add add, Id id) {
      this.add = add;
      this.id = id;
    }

    private Optional<LedgerItems.Receipt> find(String row) {
      return Optional.ofNullable(staged.get(row))
          .or(() -> read.computeIfAbsent(row, key -> proposed.receipt(id, key)));
    }

    /** Returns whether an item has the idempotency key of an item with another payload. */
    boolean isReused(int item) {
      OpId key = add.ops().get(item);
      long fingerprint = add.fingerprintOf(item);
      return fingerprint != RequestKey.UNCHECKED
          && key.isNamed()
          && find(StorageKeys.ofReceipt(id, key, false))
              .filter(known -> RequestKey.differ(known.fingerprint(), fingerprint))
              .flatMap(known -> proposed.head(id).filter(head -> !head.isDeleted(known.sequence())))
              .isPresent();
    }

    /**
     * Stages the receipt of a named item, or returns the reply if it must not be appended.
     *
     * @param earlier the number of new items before it in the request
     * @param duplicate returns the reply for an item that already has a number
     */
    Optional<Reply> admit(int item, int earlier, LongFunction<Reply> duplicate) {
      Optional<OutboxPosition> position = add.positionOf(item);
      OpId key = keyOf(add.ops().get(item), position);
      String row = StorageKeys.ofReceipt(id, key, position.isPresent());
      LedgerHead head = proposed.head(id).orElse(null);
      LedgerItems.Receipt known = find(row).orElse(null);
      if (head == null || known == null) {
        return Optional.of(ClientMessage.NotLeader.UNKNOWN);
      }
      OutboxPosition.Verdict verdict = OutboxPosition.Verdict.NEW;
      if (!head.isDeleted(known.sequence())) {
        verdict =
            position
                .flatMap(each -> known.cursor().map(each::after))
                .orElse(OutboxPosition.Verdict.DUPLICATE);
      }
      return switch (verdict) {
        case DUPLICATE -> Optional.of(duplicate.apply(known.sequence()));
        case STALE -> Optional.of(new DataReply.NotNext(false));
        case NEW -> {
          Duration lifetime =
              position.isPresent() ? OutboxPosition.CURSOR_LIFETIME : Deduplication.MIN_WINDOW;
          long expires = leader.replica.clock.now() + lifetime.toMillis();
          staged.put(
              row,
              new LedgerItems.Receipt(
                  0,
                  key,
                  head.last() + 1 + earlier,
                  expires,
                  position.map(OutboxPosition::cursor),
                  add.fingerprintOf(item)));
          yield Optional.empty();
        }
      };
    }

    int bytes() {
      return ROW_BYTES * staged.size();
    }

    /** Stores the receipts in the current entry, which must have room for {@link #bytes}. */
    void store(long index) {
      staged.forEach((row, receipt) -> leader.overlay.put(id, row, receipt.at(index), 0));
      unswept += staged.size();
    }
  }

  boolean needsSweep() {
    return unswept >= SWEEP_THRESHOLD
        && leader.replica.clock.now() - sweptAt >= Deduplication.MIN_WINDOW.toMillis();
  }

  void sweepBegins() {
    unswept = 0;
    sweptAt = leader.replica.clock.now();
  }

  /** Removes a stored receipt that has expired, or whose item was deleted. */
  void sweep(Id id, String row, LedgerItems.Receipt receipt) {
    if (!leader.overlay.contains(row)
        && (receipt.expires() < leader.replica.clock.now()
            || proposed.head(id).filter(head -> head.isDeleted(receipt.sequence())).isPresent())) {
      leader.overlay.take(ROW_BYTES);
      leader.overlay.put(id, row, null, 0);
      leader.overlay.freesSpace();
    }
  }
}
