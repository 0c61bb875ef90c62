package io.kringle.replication.records;

import io.kringle.RetryPolicy;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.Ranges;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Grant;
import io.kringle.replication.Edit;
import io.kringle.replication.Effect;
import io.kringle.replication.KeyScan;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Posting;
import io.kringle.replication.Records;
import io.kringle.replication.TaskTerms;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.DataReply.ReadReply;
import io.kringle.replication.messages.stored.Attachment;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Added;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A request to read or write key-value records, or its reply. */
public sealed interface RecordMessage extends ClientMessage {
  /** The maximum number of UTF-8 bytes per {@code char}. */
  int MAX_UTF_8 = 3;

  /** A request for one record. */
  sealed interface ByKey extends RecordMessage {
    String key();

    /** Returns the approximate size. */
    int bytes();
  }

  /** Requests a linearizable read of one key. */
  record Read(String key) implements ByKey, SentOnce {
    public Read {
      FieldRanges.require(FieldRanges.validateKey(key));
    }

    @Override
    public int bytes() {
      return MAX_UTF_8 * key.length();
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(new SlowLog.Subject("read", GatewayCallers.record(key)));
    }
  }

  /** Requests a linearizable read of one key with its attachment. */
  record ReadAttached(String key, Records.Parts parts) implements RecordMessage, SentOnce {
    public ReadAttached {
      FieldRanges.require(FieldRanges.validateKey(key));
    }
  }

  /** The reply to {@link ReadAttached}. */
  record AttachedReply(ReadReply record, Bytes data, long ageMillis, boolean hasOutlivedValue)
      implements RecordMessage, Reply {
    public AttachedReply {
      Ranges.millis("an age", ageMillis);
    }

    /** Returns the requested parts of a state, at the arc's time {@code now}. */
    public static AttachedReply of(StoredState state, Records.Parts parts, long now) {
      Optional<Attachment> attachment =
          parts == Records.Parts.VERSION ? Optional.empty() : state.attachment();
      return new AttachedReply(
          ReadReply.of(
              parts == Records.Parts.VALUE
                  ? state.versioned(now)
                  : new Versioned(state.version(), Optional.empty())),
          attachment.map(Attachment::data).orElse(Bytes.EMPTY),
          attachment.map(present -> present.age(now)).orElse(0L),
          attachment.filter(Attachment::hasOutlivedValue).isPresent());
    }

    public Records.Attached attached() {
      return new Records.Attached(
          record.versioned(), data, Duration.ofMillis(ageMillis), hasOutlivedValue);
    }
  }

  /** Requests a linearizable read of the outbox of one key. */
  record ReadOutbox(String key) implements RecordMessage, SentOnce {
    public ReadOutbox {
      FieldRanges.require(FieldRanges.validateKey(key));
    }
  }

  /** The reply to {@link ReadOutbox}. */
  record OutboxReply(Outboxes.Content outbox) implements RecordMessage, Reply {
    @Override
    public long valueBytes() {
      return Posting.bytes(outbox.postings());
    }
  }

  /** Reads keys on any arcs that the receiver leads. */
  record ReadAll(List<String> keys) implements RecordMessage, SentOnce {
    public ReadAll {
      keys.forEach(key -> FieldRanges.require(FieldRanges.validateKey(key)));
      Ranges.atMost("the number of keys", Records.MAX_BATCH, keys.size());
      keys = List.copyOf(keys);
    }

    @Override
    public boolean isPartOfRead() {
      return true;
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return keys.stream()
          .findFirst()
          .map(key ->
              new SlowLog.Subject("read", GatewayCallers.record(key)).andMore(keys.size() - 1));
    }
  }

  /** Reads a key from any replica. */
  record ReadStale(String key) implements RecordMessage, SentOnce {
    public ReadStale {
      FieldRanges.require(FieldRanges.validateKey(key));
    }
  }

  /**
   * Requests a {@link KeyPage}: the keys from {@code from} on, with ids from {@code id} up to
   * {@code to}. See {@link KeyScan}.
   */
  record ScanRequest(
      Id id,
      Id to,
      String prefix,
      String from,
      int limit,
      boolean keysOnly,
      boolean countOnly,
      boolean withAlarms)
      implements RecordMessage, SentOnce {
    public ScanRequest {
      FieldRanges.require(FieldRanges.validatePrefix(prefix));
      FieldRanges.require(FieldRanges.validateStart(from));
      Ranges.atLeast("a limit", 1, limit);
      withAlarms &= keysOnly;
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(
          new SlowLog.Subject(countOnly ? "count" : "scan", GatewayCallers.record(prefix)));
    }
  }

  /**
   * Writes a key.
   *
   * @param born a lower bound of the arc's log index at the first attempt; an operation that a
   *     record has forgotten since then may have been this one
   * @param endedBefore the session's operations with a lower counter have ended, so records need
   *     not remember them; 0: no information
   * @param update present if the write belongs to an update, which takes turns with the updates of
   *     other nodes and needs the current record after a conflict
   * @param token the {@linkplain Grant#label label} of the token for which a member sends it
   * @param turn the turn of a transaction, which lets the write pass and ends with it; 0: none
   */
  record WriteRequest(
      OpId op,
      Write write,
      long born,
      long endedBefore,
      Optional<UpdateAttempt> update,
      String token,
      @Added(omitZero = true) long turn)
      implements ByKey, Mutation, SentOnce {
    private static final int ENVELOPE_BYTES = 64;

    public WriteRequest {
      FieldRanges.require(FieldRanges.validateKey(write.key()));
      FieldRanges.require(FieldRanges.validateTtl(write.timeToLive()));
      Ranges.notNegative("an index", born);
      Ranges.notNegative("a counter", endedBefore);
      Ranges.atMost(
          "the counter below which all of the client's operations have ended",
          op.counter(),
          endedBefore);
      Grant.checkLabel(token);
    }

    /** Creates a request in the sender's own name. */
    public WriteRequest(
        OpId op,
        Write write,
        long born,
        long endedBefore,
        Optional<UpdateAttempt> update,
        long turn) {
      this(op, write, born, endedBefore, update, FairShare.ANONYMOUS, turn);
    }

    /** Creates a request without a turn. */
    public WriteRequest(
        OpId op, Write write, long born, long endedBefore, Optional<UpdateAttempt> update) {
      this(op, write, born, endedBefore, update, 0);
    }

    /** Creates a request that belongs to no update. */
    public WriteRequest(OpId op, Write write, long born, long endedBefore) {
      this(op, write, born, endedBefore, Optional.empty(), 0);
    }

    @Override
    public WriteRequest bornAt(long applied) {
      return new WriteRequest(op, write, Math.max(born, applied), endedBefore, update, token, turn);
    }

    /** Returns this request as a plain write, whose conflict brings no record. */
    WriteRequest withoutUpdate() {
      return update.isEmpty()
          ? this
          : new WriteRequest(op, write, born, endedBefore, Optional.empty(), token, turn);
    }

    /** Returns this request in the name of a token. */
    public WriteRequest chargedTo(String label) {
      return label.equals(token)
          ? this
          : new WriteRequest(op, write, born, endedBefore, update, label, turn);
    }

    @Override
    public String key() {
      return write.key();
    }

    @Override
    public int bytes() {
      int envelope = ENVELOPE_BYTES + MAX_UTF_8 * token.length();
      return write.is(Edit.Prepare.class)
              || write.is(Edit.Attach.class)
              || !write.postings().isEmpty()
          ? envelope + FieldRanges.bytes(write)
          : envelope + MAX_UTF_8 * key().length() + write.value().map(Bytes::size).orElse(0);
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return Optional.of(
          new SlowLog.Subject(
              update.isPresent() ? "update" : "write", GatewayCallers.record(key()), token));
    }
  }

  /** Writes keys on any arcs that the receiver leads; each write is independent. */
  record WriteAll(List<WriteRequest> writes) implements RecordMessage, SentOnce {
    public WriteAll {
      Ranges.atMost("the number of writes", Records.MAX_BATCH, writes.size());
      writes = List.copyOf(writes);
    }

    @Override
    public boolean isWrite() {
      return true;
    }

    @Override
    public Optional<SlowLog.Subject> subject(Codec codec) {
      return writes.stream()
          .findFirst()
          .flatMap(first -> first.subject(codec))
          .map(first -> first.andMore(writes.size() - 1));
    }
  }

  /**
   * The reply to {@link ReadAll}, in request order.
   *
   * @param full whether keys were omitted for size; otherwise omitted keys are led elsewhere
   * @param locked the positions of the keys that were omitted because they have an intent
   */
  record ReadAllReply(List<At> found, boolean full, List<Integer> locked)
      implements RecordMessage, Reply {
    public ReadAllReply {
      found = List.copyOf(found);
      locked = Ranges.atMost("positions", Records.MAX_BATCH, locked);
    }

    /** The record of the key at a position of the request, counted from 0. */
    public record At(int position, ReadReply found) implements Message {
      public At {
        Ranges.notNegative("a position", position);
      }
    }

    /** Whether this is a valid reply to a request with this many keys. */
    public boolean fits(int asked) {
      int next = 0;
      for (At at : found) {
        if (at.position() < next || at.position() >= asked) {
          return false;
        }
        next = at.position() + 1;
      }
      return !(full && found.isEmpty())
          && locked.stream().allMatch(position -> position >= 0 && position < asked);
    }
  }

  /**
   * A leader's part of a page in key order.
   *
   * @param count the number of records, also if they were not requested
   * @param end the end of the ids that the reply covers
   * @param next the lowest key that the leader has not examined; empty if there is none
   */
  record KeyPage(List<KeyScan.Listed> records, int count, Id end, Optional<String> next)
      implements RecordMessage, Reply {
    public KeyPage {
      records = List.copyOf(records);
      Ranges.notNegative("a count", count);
      FieldRanges.require(next.flatMap(FieldRanges::validateStart));
    }

    /** Returns the content. */
    PageSource.Share share() {
      return new PageSource.Share(records, count, end, next);
    }

    @Override
    public long valueBytes() {
      return records.stream().mapToLong(KeyScan.Listed::bytes).sum();
    }
  }

  /** Registers the type numbers of these messages, and what a client needs to send them. */
  static void register(Schema schema) {
    schema
        .addCarried(136, Read.class)
        .addCarried(137, WriteRequest.class)
        .addCarried(147, ReadStale.class)
        .addCarried(148, ScanRequest.class)
        .addCarried(154, KeyScan.Listed.class)
        .addCarried(155, ReadAll.class)
        .addCarried(156, ReadAllReply.class)
        .addCarried(157, ReadAllReply.At.class)
        .addCarried(158, WriteAll.class)
        .addCarried(344, KeyPage.class)
        .add(349, UpdateAttempt.class)
        .addCarried(528, ReadAttached.class)
        .addCarried(529, AttachedReply.class)
        .addCarried(571, ReadOutbox.class)
        .addCarried(572, OutboxReply.class)
        .add(573, Outboxes.Content.class)
        .add(574, Edit.Sent.class)
        .add(575, Posting.class)
        .add(576, Effect.class)
        .add(577, Effect.Destination.class)
        .add(578, TaskTerms.class)
        .add(579, RetryPolicy.class);
    RecordPermissions.declare(schema);
  }
}
