package io.kringle.replication.messages;

import io.kringle.replication.Records;
import io.kringle.replication.Scan;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Added;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.SentOnce;
import io.kringle.spi.MediaType;
import java.util.List;
import java.util.Optional;

/** Operations on records, and what becomes of them. */
public sealed interface RecordMessage extends ClientMessage {
  /** Bytes of UTF-8 for a {@code char}, at the most. */
  int MAX_UTF_8 = 3;

  /** What is asked of one record. */
  sealed interface ByKey extends RecordMessage {
    /** The record's key. */
    String key();

    /** How large it is, roughly. */
    int bytes();
  }

  /** Reads a key. */
  record Read(String key) implements ByKey, SentOnce {
    public Read {
      FieldRanges.require(FieldRanges.validateKey(key));
    }

    @Override
    public int bytes() {
      return MAX_UTF_8 * key.length();
    }
  }

  /** Reads keys of whatever arcs the receiver leads. */
  record ReadAll(List<String> keys) implements RecordMessage, SentOnce {
    public ReadAll {
      FieldRanges.atMost(Records.MAX_BATCH, "the number of keys", keys.size());
      keys = List.copyOf(keys);
    }
  }

  /** Reads a key from any replica. */
  record ReadStale(String key) implements RecordMessage, SentOnce {
    public ReadStale {
      FieldRanges.require(FieldRanges.validateKey(key));
    }
  }

  /**
   * Reads what follows a place; see {@link Scan}.
   *
   * @param limit at most that many records
   */
  record ScanRequest(Id id, String key, String prefix, int limit)
      implements RecordMessage, SentOnce {
    public ScanRequest {
      FieldRanges.require(FieldRanges.validatePrefix(prefix));
      FieldRanges.atLeast(1, "a limit", limit);
    }
  }

  /**
   * Writes a key.
   *
   * @param born where the arc's log was at the least when the first try was sent: what a record has
   *     forgotten since then may have been this
   * @param endedBefore the operations of the same session with a lower counter have ended: their
   *     callers have their answers, and records need not remember them; 0: nothing is said
   */
  record WriteRequest(OpId op, Write write, long born, @Added long endedBefore)
      implements ByKey, Mutation, SentOnce {
    private static final int ENVELOPE_BYTES = 64;

    public WriteRequest {
      FieldRanges.require(FieldRanges.validateKey(write.key()));
      FieldRanges.require(FieldRanges.validateTtl(write.timeToLive()));
      FieldRanges.notNegative("an index", born);
      FieldRanges.notNegative("a counter", endedBefore);
      FieldRanges.atMost(op.counter(), "the counter below which all has ended", endedBefore);
    }

    @Override
    public WriteRequest bornAt(long applied) {
      return new WriteRequest(op, write, Math.max(born, applied), endedBefore);
    }

    @Override
    public String key() {
      return write.key();
    }

    @Override
    public int bytes() {
      return ENVELOPE_BYTES + MAX_UTF_8 * key().length() + write.value().map(Bytes::size).orElse(0);
    }
  }

  /** Writes keys of whatever arcs the receiver leads; each write is decided for itself. */
  record WriteAll(List<WriteRequest> writes) implements RecordMessage, SentOnce {
    public WriteAll {
      FieldRanges.atMost(Records.MAX_BATCH, "the number of writes", writes.size());
      writes = List.copyOf(writes);
    }
  }

  /** The record. */
  public record ReadReply(long version, Optional<Bytes> value, @Added Optional<String> contentType)
      implements RecordMessage, Reply {
    public ReadReply {
      FieldRanges.notNegative("a version", version);
      MediaType.check(contentType);
    }

    public static ReadReply of(Versioned record) {
      return new ReadReply(record.version(), record.value(), record.contentType());
    }

    public Versioned versioned() {
      return new Versioned(version, value, contentType);
    }

    public int bytes() {
      return value.map(Bytes::size).orElse(0);
    }
  }

  /**
   * Records.
   *
   * @param found in the order of the question
   * @param full whether there may be more that had no room; if not, the others are not here
   */
  record ReadAllReply(List<At> found, boolean full) implements RecordMessage, Reply {
    public ReadAllReply {
      found = List.copyOf(found);
    }

    /** The record of one of the keys, counted from 0. */
    public record At(int position, ReadReply found) implements Message {
      public At {
        FieldRanges.notNegative("a place", position);
      }
    }

    /** Whether it can be an answer about so many keys. */
    public boolean fits(int asked) {
      int next = 0;
      for (At at : found) {
        if (at.position() < next) {
          return false;
        }
        next = at.position() + 1;
      }
      return next <= asked && !(full && found.isEmpty());
    }
  }

  /**
   * A page.
   *
   * @param next the id at which to go on; empty: there is no more
   * @param nextKey the key after which to go on
   */
  record ScanReply(List<Scan.Listed> records, Optional<Id> next, String nextKey)
      implements RecordMessage, Reply {
    public ScanReply {
      records = List.copyOf(records);
    }

    public Scan.Page page() {
      return new Scan.Page(records, next.map(id -> new Scan.Position(id, nextKey)));
    }
  }

  /**
   * The write was decided.
   *
   * @param applied where the log is now
   */
  record WriteReply(WriteOutcome outcome, long applied) implements RecordMessage, MutationReply {
    public WriteReply {
      FieldRanges.notNegative("an index", applied);
    }
  }

  /** What becomes of each of several writes, in the order of the question. */
  record WriteAllReply(List<MutationReply> each) implements RecordMessage, Reply {
    public WriteAllReply {
      each = List.copyOf(each);
    }
  }

  /**
   * So many writes came in between that the record cannot tell whether this one was among them;
   * nothing was done.
   *
   * @param applied where the log is now
   */
  record Forgotten(long applied) implements RecordMessage, MutationReply {
    public Forgotten {
      FieldRanges.notNegative("an index", applied);
    }
  }
}
