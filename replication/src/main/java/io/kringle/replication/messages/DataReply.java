package io.kringle.replication.messages;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Versioned;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A reply with a record, or with the result of a write. These replies lie together, because the
 * wire format knows the results of all writes as one sealed type, {@link
 * ClientMessage.MutationReply}.
 */
public sealed interface DataReply extends ClientMessage.Reply {
  /** The reply to a read of one key. */
  record ReadReply(
      long version,
      Optional<Bytes> value,
      Optional<String> contentType,
      Optional<Duration> timeToLive,
      long fence)
      implements DataReply {
    public ReadReply {
      Ranges.notNegative("a version", version);
      MediaType.check(contentType);
      FieldRanges.require(FieldRanges.validateTtl(timeToLive));
    }

    public static ReadReply of(Versioned record) {
      return new ReadReply(
          record.version(),
          record.value(),
          record.contentType(),
          record.timeToLive(),
          record.fence());
    }

    public Versioned versioned() {
      return new Versioned(version, value, contentType, timeToLive, fence);
    }

    public int bytes() {
      return value.map(Bytes::size).orElse(0);
    }

    @Override
    public long valueBytes() {
      return bytes();
    }
  }

  /**
   * The outcome of a committed write, with the current log index.
   *
   * @param current the record after the conflict of an update; see {@link UpdateAttempt.Outcome}
   */
  record WriteReply(WriteOutcome outcome, long applied, Optional<ReadReply> current)
      implements DataReply, MutationReply {
    public WriteReply {
      Ranges.notNegative("an index", applied);
    }

    /** Creates a reply without the record. */
    public WriteReply(WriteOutcome outcome, long applied) {
      this(outcome, applied, Optional.empty());
    }

    @Override
    public long appliedIndex() {
      return applied;
    }
  }

  /** The replies to a batch of writes, in request order. */
  record WriteAllReply(List<MutationReply> each) implements DataReply {
    public WriteAllReply {
      each = List.copyOf(each);
    }

    @Override
    public long appliedIndex() {
      return each.isEmpty() ? NO_INDEX : each.getLast().appliedIndex();
    }
  }

  /** Confirms an append, with the item's number of subscribers and the current log index. */
  record Added(long sequence, int audience, long applied) implements DataReply, MutationReply {
    public Added {
      Ranges.number("an item number", sequence);
      Ranges.notNegative("a subscriber count", audience);
      Ranges.notNegative("an index", applied);
    }

    @Override
    public long appliedIndex() {
      return applied;
    }
  }

  /**
   * Rejects an append without effect, because its ledger has no next number, no longer has its
   * chunks, knows a later version of its outbox, or has another item with its idempotency key.
   */
  record NotNext(@io.kringle.ring.Added boolean isKeyReused) implements DataReply, MutationReply {}
}
