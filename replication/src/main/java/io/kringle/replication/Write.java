package io.kringle.replication;

import io.kringle.Names;
import io.kringle.Transaction;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.ring.Added;
import io.kringle.spi.MediaType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A request to change one record of the key-value store.
 *
 * @param key 1 to 1 024 bytes of UTF-8
 * @param condition the precondition of the write
 * @param value the new value; empty deletes, which leaves a tombstone with its own version
 * @param timeToLive positive, with millisecond precision; empty: the value never expires
 * @param contentType the optional {@link MediaType} of the value
 * @param edit empty: the write replaces the whole record
 * @param token the fencing token; 0: the write ignores the record's fence
 * @param once if present, a later write of this record with the same key gets this one's outcome
 * @param postings added to the record's outbox if the write takes effect
 */
public record Write(
    String key,
    WriteCondition condition,
    Optional<Bytes> value,
    Optional<Duration> timeToLive,
    Optional<String> contentType,
    Optional<Edit> edit,
    long token,
    @Added Optional<RequestKey> once,
    @Added List<Posting> postings) {

  /** Checks the content type and the token. */
  public Write {
    MediaType.check(contentType);
    Ranges.notNegative("a fencing token", token);
    postings = Ranges.atMost("postings", Transaction.MAX_EFFECTS, postings);
  }

  /** Creates a write without an idempotency key. */
  public Write(
      String key,
      WriteCondition condition,
      Optional<Bytes> value,
      Optional<Duration> timeToLive,
      Optional<String> contentType,
      Optional<Edit> edit,
      long token) {
    this(key, condition, value, timeToLive, contentType, edit, token, Optional.empty(), List.of());
  }

  /** Creates a write that replaces the whole record. */
  public Write(
      String key,
      WriteCondition condition,
      Optional<Bytes> value,
      Optional<Duration> timeToLive,
      Optional<String> contentType) {
    this(key, condition, value, timeToLive, contentType, Optional.empty(), 0);
  }

  /** Creates a write without a content type. */
  public Write(
      String key, WriteCondition condition, Optional<Bytes> value, Optional<Duration> timeToLive) {
    this(key, condition, value, timeToLive, Optional.empty());
  }

  /** Creates a write without a content type or time to live. */
  public Write(String key, WriteCondition condition, Optional<Bytes> value) {
    this(key, condition, value, Optional.empty());
  }

  /** Returns a write that adds to a counter. The time to live applies if the key has no value. */
  public static Write increment(String key, long delta, Optional<Duration> timeToLive) {
    return of(key, WriteCondition.NONE, timeToLive, new Edit.Increment(delta));
  }

  /** Returns an unconditional write that consists of an edit. */
  public static Write of(String key, Edit edit) {
    return of(key, WriteCondition.NONE, Optional.empty(), edit);
  }

  private static Write of(String key, WriteCondition condition, Optional<Duration> ttl, Edit edit) {
    return new Write(key, condition, Optional.empty(), ttl, Optional.empty(), Optional.of(edit), 0);
  }

  /** Returns a write that sets the expiry of the current value, or removes it. */
  public static Write expiry(String key, WriteCondition condition, Optional<Duration> timeToLive) {
    return of(key, condition, timeToLive, new Edit.ExpiryOnly());
  }

  /** Returns this write with a fencing token; 0 for none. */
  public Write guardedBy(long newToken) {
    return newToken == token
        ? this
        : new Write(key, condition, value, timeToLive, contentType, edit, newToken, once, postings);
  }

  /** Returns this write with another condition and edit. */
  public Write with(WriteCondition newCondition, Optional<Edit> newEdit) {
    return new Write(
        key, newCondition, value, timeToLive, contentType, newEdit, token, once, postings);
  }

  /** Returns this write with an idempotency key, or without. */
  public Write once(Optional<RequestKey> newKey) {
    return newKey.equals(once)
        ? this
        : new Write(key, condition, value, timeToLive, contentType, edit, token, newKey, postings);
  }

  /** Returns this write with another value. */
  public Write withValue(Bytes other) {
    return new Write(
        key, condition, Optional.of(other), timeToLive, contentType, edit, token, once, postings);
  }

  /** Returns this write with other postings. */
  public Write posting(List<Posting> others) {
    return new Write(key, condition, value, timeToLive, contentType, edit, token, once, others);
  }

  /** Returns this write with effects that count for a token. */
  public Write paidBy(String payer) {
    return posting(postings.stream().map(each -> each.paidBy(payer)).toList());
  }

  /** Whether the write only holds the effects of a transaction that writes no record. */
  public boolean isSpare() {
    return key.startsWith(Outboxes.SPARE)
        && value.isEmpty()
        && token == 0
        && postings.stream().allMatch(each -> each.related().isEmpty())
        && (edit.isEmpty() || relatedKeys().equals(List.of(key)));
  }

  /** Whether the write ignores an intent, as the steps that finish a transaction do. */
  public boolean isFinishing() {
    return is(Edit.Settle.class) || is(Edit.Sent.class);
  }

  /** Returns the other keys that the write names, if it is a prepare. */
  public List<String> relatedKeys() {
    return edit.isPresent() && edit.get() instanceof Edit.Prepare prepare
        ? Stream.concat(Stream.of(prepare.primary()), prepare.others().stream()).toList()
        : List.of();
  }

  /** Returns whether the write changes nothing but the fence. */
  public boolean isFenceOnly() {
    return is(Edit.RaiseFence.class) || is(Edit.RemoveFence.class);
  }

  /** Returns whether the write has an edit of the given type. */
  public boolean is(Class<? extends Edit> type) {
    return edit.isPresent() && type.isInstance(edit.get());
  }

  /** Returns whether an outcome is of a kind that this write can have. */
  public boolean canYield(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.KeyUsed) {
      return once.isPresent();
    }
    if (outcome instanceof WriteOutcome.Fenced fenced) {
      return token > 0 && token < fenced.fence();
    }
    if (isFinishing() || outcome instanceof WriteOutcome.Settled) {
      return isFinishing() && outcome instanceof WriteOutcome.Settled;
    }
    if (outcome instanceof WriteOutcome.Contended) {
      return is(Edit.Prepare.class);
    }
    if (outcome instanceof WriteOutcome.TooLarge) {
      return value.isPresent() || is(Edit.Prepare.class);
    }
    return outcome instanceof WriteOutcome.Conflict
        || (!isFenceOnly()
            && is(Edit.Increment.class) != (outcome instanceof WriteOutcome.Written));
  }

  /** Returns whether the record is one of Kringle's own, which only members may write. */
  public boolean isInternal() {
    return key.startsWith(Names.INTERNAL);
  }
}
