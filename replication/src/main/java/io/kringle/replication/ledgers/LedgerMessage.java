package io.kringle.replication.ledgers;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Grant;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.Records;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.DataReply.Added;
import io.kringle.replication.messages.DataReply.NotNext;
import io.kringle.replication.messages.DataReply.WriteAllReply;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A request or reply of an operation on a ledger (a replicated append-only log). */
public sealed interface LedgerMessage extends ClientMessage {
  /** A request for one ledger. */
  interface ByName {
    LedgerName name();

    default Id ledger() {
      return name().id();
    }

    default String target() {
      return GatewayCallers.topic(text());
    }

    /** Returns the name for people. */
    default String text() {
      return name().parts().get(name().parts().size() - 1);
    }
  }

  /**
   * Appends consecutive items to a ledger. The reply is {@link DataReply.WriteAllReply}, or a
   * rejection, after which the origin retries all items.
   *
   * @param ops one operation id per payload
   * @param born a lower bound of the arc's log index at the first attempt of any item
   * @param token the {@linkplain Grant#label label} of the token for which a member sends it
   * @param upload the upload that the only item adopts, or {@link #NO_UPLOAD}
   * @param positions those of the items that come from an outbox
   * @param fingerprints one per payload, or none if all are {@link RequestKey#UNCHECKED}
   */
  record Add(
      LedgerName name,
      List<OpId> ops,
      List<Bytes> payloads,
      long born,
      String token,
      long upload,
      List<OutboxPosition.InBatch> positions,
      @io.kringle.ring.Added List<Long> fingerprints)
      implements LedgerMessage, ByName, Mutation, SentOnce {
    public static final long NO_UPLOAD = 0;

    public Add {

      Ranges.notNegative("an index", born);
      ops = List.copyOf(ops);
      payloads = List.copyOf(payloads);
      FieldRanges.items(ops, payloads);
      Grant.checkLabel(token);
      positions = Ranges.atMost("the positions", ops.size(), positions);
      fingerprints = Ranges.atMost("the fingerprints", ops.size(), fingerprints);
      if (upload != NO_UPLOAD) {
        Ranges.atMost("the items that adopt an upload", 1, ops);
      }
    }

    /** Creates a request for items without chunks. */
    public Add(LedgerName name, List<OpId> ops, List<Bytes> payloads, long born, String token) {
      this(name, ops, payloads, born, token, NO_UPLOAD, List.of(), List.of());
    }

    /** Returns this request in the name of a token. */
    public Add chargedTo(String label) {
      return label.equals(token)
          ? this
          : new Add(name, ops, payloads, born, label, upload, positions, fingerprints);
    }

    @Override
    public Add bornAt(long applied) {
      return new Add(
          name, ops, payloads, Math.max(born, applied), token, upload, positions, fingerprints);
    }

    Optional<OutboxPosition> positionOf(int item) {
      return OutboxPosition.InBatch.find(positions, item);
    }

    long fingerprintOf(int item) {
      return item < fingerprints.size() ? fingerprints.get(item) : RequestKey.UNCHECKED;
    }

    /** Returns the size of the payloads and the positions. */
    public int bytes() {
      int bytes = FieldRanges.bytes(payloads);
      for (OutboxPosition.InBatch each : positions) {
        bytes += each.position().bytes();
      }
      return bytes;
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(new SlowLog.Subject("publish", target(), token));
    }
  }

  /**
   * An append that is sent while an earlier one to its ledger is unanswered. The leader replies
   * {@link Busy} unless it has taken that one.
   *
   * @param previous the operation id of the earlier append's last item
   */
  record AddNext(OpId previous, Add add) implements LedgerMessage, Mutation, SentOnce {
    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return add.subject(codec);
    }
  }

  /** Carries appends to several ledgers, which succeed or fail separately. */
  record AddAll(List<Add> adds) implements LedgerMessage, SentOnce {
    public AddAll {
      Ranges.within("the number of appends", adds.size(), 1, Records.MAX_BATCH);
      adds = List.copyOf(adds);
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return adds.get(0).subject(codec).map(first -> first.andMore(adds.size() - 1));
    }
  }

  /** For each append of an {@link AddAll}, the results of its items, or one rejection. */
  record AddAllReply(List<List<MutationReply>> each) implements LedgerMessage, Reply {
    public AddAllReply {
      each = each.stream().map(List::copyOf).toList();
    }

    /** Combines the replies that the appends would get alone. */
    public static AddAllReply of(Reply... replies) {
      return new AddAllReply(
          Stream.of(replies)
              .map(one ->
                  one instanceof WriteAllReply all ? all.each() : List.of((MutationReply) one))
              .toList());
    }

    /** Returns the reply that an append would get alone. */
    public Reply get(int append) {
      List<MutationReply> results = each.get(append);
      boolean isRejection =
          results.size() == 1
              && !(results.get(0) instanceof Added || results.get(0) instanceof NotNext);
      return isRejection ? results.get(0) : new WriteAllReply(results);
    }
  }

  /** Requests the items of a ledger after a sequence number. */
  record ReadLedger(LedgerName name, long after) implements LedgerMessage, ByName, SentOnce {
    public ReadLedger {
      Ranges.notNegative("an item number", after);
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(new SlowLog.Subject("read", target()));
    }
  }

  /** Sets the retention of a ledger, and trims items below {@code before}. Idempotent. */
  record Retain(OpId op, LedgerName name, Retention retention, long before)
      implements LedgerMessage, ByName, Mutation {
    public Retain {
      Ranges.notNegative("an item number", before);
    }
  }

  /** Stores a chunk; see {@link Ledgers#addChunk}. Idempotent. */
  record AddChunk(LedgerName name, long upload, int number, Bytes chunk, String token)
      implements LedgerMessage, ByName, Mutation, SentOnce {
    public AddChunk {
      Ranges.within("the number of a chunk", number, 0, LedgerItems.Upload.MAX_CHUNKS - 1);
      Grant.checkLabel(token);
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(new SlowLog.Subject("publish", target(), token));
    }
  }

  /** The reply to {@link AddChunk}: the number of chunks that the upload has. */
  record ChunkAdded(int chunks) implements LedgerMessage, Reply {}

  /** Requests a chunk. */
  record ReadChunk(LedgerName name, long upload, int number)
      implements LedgerMessage, ByName, SentOnce {
    public ReadChunk {
      Ranges.within("the number of a chunk", number, 0, LedgerItems.Upload.MAX_CHUNKS - 1);
    }
  }

  /** The reply to {@link ReadChunk}. */
  record ChunkReply(Optional<Bytes> chunk) implements LedgerMessage, Reply {
    @Override
    public long valueBytes() {
      return chunk.map(Bytes::size).orElse(0);
    }
  }

  /** Changes a hold; see {@link Ledgers#hold}. Idempotent. */
  record ChangeHold(LedgerName name, Ledgers.Hold hold)
      implements LedgerMessage, ByName, Mutation {}

  /** The reply to {@link ChangeHold}. */
  record HoldReply(Ledgers.HoldResult result) implements LedgerMessage, Reply {}

  /** Requests the summary of a ledger. */
  record DescribeLedger(LedgerName name) implements LedgerMessage, ByName, SentOnce {}

  /** The reply to {@link DescribeLedger}. */
  record LedgerSummary(Ledgers.Summary summary) implements LedgerMessage, Reply {
    public LedgerSummary {
      Ranges.number("an item number", summary.first());
      Ranges.number("an item number", summary.last());
    }
  }

  /** Confirms the new retention. */
  record Retained(Retention retention) implements LedgerMessage, Reply {}

  /** The reply to {@link ReadLedger}. */
  record LedgerPage(
      long first, long last, List<Bytes> payloads, List<Long> times, LedgerEpochs epochs)
      implements LedgerMessage, Reply {
    public LedgerPage {
      Ranges.atLeast("the sequence number of the log's oldest item", 1, first);
      Ranges.number("the sequence number of the log's oldest item", first);
      Ranges.number("an item number", last);
      payloads = List.copyOf(payloads);
      Ranges.within("the number of times", times.size(), payloads.size(), payloads.size());
      times = List.copyOf(times);
    }

    public static LedgerPage of(Ledgers.Page page) {
      return new LedgerPage(
          page.first(),
          page.last(),
          page.items().stream().map(Ledgers.Item::payload).toList(),
          page.items().stream().map(Ledgers.Item::time).toList(),
          page.epochs());
    }

    /** Returns the page for a request that started after this number. */
    public Ledgers.Page page(long after) {
      List<Ledgers.Item> items = new ArrayList<>();
      long next = Math.max(first, after + 1);
      for (Bytes payload : payloads) {
        if (next <= last) {
          items.add(new Ledgers.Item(next++, payload, times.get(items.size())));
        }
      }
      return new Ledgers.Page(first, last, items, epochs);
    }

    @Override
    public long valueBytes() {
      return payloads.stream().mapToLong(Bytes::size).sum();
    }
  }

  /** Registers the type numbers of these messages. */
  static void register(Schema schema) {
    schema
        .addCarried(160, Add.class)
        .addCarried(181, ReadLedger.class)
        .addCarried(182, Retain.class)
        .addCarried(184, Retained.class)
        .addCarried(185, LedgerPage.class)
        .addCarried(340, DescribeLedger.class)
        .addCarried(341, LedgerSummary.class)
        .add(342, Ledgers.Summary.class)
        .addCarried(345, AddAll.class)
        .addCarried(346, AddAllReply.class)
        .addCarried(570, AddNext.class)
        .add(502, LedgerName.class)
        .addCarried(555, AddChunk.class)
        .addCarried(556, ChunkAdded.class)
        .addCarried(557, ReadChunk.class)
        .addCarried(558, ChunkReply.class)
        .addCarried(559, ChangeHold.class)
        .addCarried(560, HoldReply.class)
        .add(561, Ledgers.Hold.class)
        .add(562, Ledgers.HoldResult.class)
        .add(563, Ledgers.Backlog.class);
  }
}
