package io.kringle.workloads;

import io.kringle.common.Bytes;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.watches.WatchMessage;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/** Messages of replication as a node with a bug would send them. */
public final class Forgery {
  private Forgery() {}

  /** With tombstones that leave nothing behind when they are collected. */
  public static ReplicationMessage withoutFloor(Codec codec, ReplicationMessage message) {
    if (message instanceof LogMessage.Append append) {
      return new LogMessage.Append(
          append.arc(),
          append.generation(),
          append.term(),
          append.previous(),
          append.previousTerm(),
          append.entries().stream().map(entry -> withoutFloor(codec, entry)).toList(),
          append.commit(),
          append.round(),
          append.time(),
          append.needed(),
          Optional.empty(),
          append.lease());
    }
    return message instanceof SnapshotMessage.InstallSnapshot offer ? withoutFloor(offer) : message;
  }

  private static Bytes withoutFloor(Codec codec, Bytes encoded) {
    if (codec.decode(encoded.array()) instanceof Entry.Rows entry && entry.marks().isPresent()) {
      ArcMarks marks = entry.marks().get();
      ArcMarks forgetful =
          new ArcMarks(
              0,
              0,
              marks.restore(),
              marks.reserved(),
              marks.hasTransactions(),
              marks.versionBase(),
              marks.possibleLoss(),
              List.of());
      return Bytes.of(
          codec.encode(
              new Entry.Rows(
                  entry.term(),
                  entry.time(),
                  entry.rows(),
                  entry.groups(),
                  Optional.of(forgetful),
                  entry.hasValue(),
                  entry.isDelete())));
    }
    return encoded;
  }

  private static ReplicationMessage withoutFloor(SnapshotMessage.InstallSnapshot offer) {
    return new SnapshotMessage.InstallSnapshot(
        offer.arc(),
        offer.generation(),
        offer.term(),
        offer.restart(),
        offer.index(),
        offer.indexTerm(),
        offer.terms(),
        offer.configuration(),
        offer.splits(),
        ArcMarks.NONE,
        offer.time());
  }

  /** Whether it brings the entry after which an arc may be merged. */
  public static boolean preparesMerge(Codec codec, LogMessage.Append append) {
    return append.entries().stream()
        .anyMatch(entry -> codec.decode(entry.array()) instanceof Entry.PrepareMerge);
  }

  /** Whether it brings the entry that makes one arc of two. */
  public static boolean merges(Codec codec, LogMessage.Append append) {
    return append.entries().stream()
        .anyMatch(entry -> codec.decode(entry.array()) instanceof Entry.CommitMerge);
  }

  /** An answer; if it tells a watch of changes, then of none. */
  public static Bytes withoutChanges(Codec codec, Bytes body) {
    return codec.decode(body.array()) instanceof WatchMessage.WatchReply told
        ? Bytes.of(
            codec.encode(
                new WatchMessage.WatchReply(
                    told.end(),
                    told.arcEnd(),
                    told.upTo(),
                    told.all(),
                    told.reset(),
                    List.of(),
                    told.nextKey())))
        : body;
  }

  /** What a routed message carries; if that is a write, as if it were another than before. */
  public static Bytes withOperationNumber(Codec codec, Bytes body, long number) {
    Message message = codec.decode(body.array());
    if (message instanceof RecordMessage.WriteRequest operate) {
      OpId another = new OpId(operate.op().session(), number);
      return Bytes.of(
          codec.encode(
              new RecordMessage.WriteRequest(another, operate.write(), operate.born(), 0)));
    }
    return body;
  }

  /** An answer; if it says which numbers items have got, then others. */
  public static Bytes withSequence(Codec codec, Bytes body, LongUnaryOperator another) {
    Message answer = codec.decode(body.array());
    if (answer instanceof DataReply.WriteAllReply all) {
      return Bytes.of(
          codec.encode(
              new DataReply.WriteAllReply(
                  all.each().stream().map(each -> withSequence(each, another)).toList())));
    }
    return answer instanceof ClientMessage.MutationReply alone
        ? Bytes.of(codec.encode(withSequence(alone, another)))
        : body;
  }

  private static ClientMessage.MutationReply withSequence(
      ClientMessage.MutationReply reply, LongUnaryOperator another) {
    return reply instanceof DataReply.Added added
        ? new DataReply.Added(
            another.applyAsLong(added.sequence()), added.audience(), added.applied())
        : reply;
  }

  /** Which ledger an item is to be added to, if a routed message carries one. */
  public static Optional<Id> ledgerOfItem(Codec codec, Bytes body) {
    return codec.decode(body.array()) instanceof LedgerMessage.Add add
        ? Optional.of(add.ledger())
        : Optional.empty();
  }

  /** How far the sender of a promise says that its storage is; 0 if it says nothing. */
  public static long sequence(ReplicationMessage.Promise promise) {
    return promise.disk().map(DiskState::sequence).orElse(0L);
  }

  /** The same promise, on a disk that was as far as this when its node started. */
  public static ReplicationMessage.Promise startedAt(
      long sequence, ReplicationMessage.Promise promise) {
    return promise
        .disk()
        .map(disk ->
            promise.on(
                new DiskState(
                    disk.bootId(),
                    Math.max(sequence, disk.start()),
                    Math.max(sequence, disk.sequence()),
                    disk.integrity())))
        .orElse(promise);
  }
}
