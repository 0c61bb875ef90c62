package io.kringle.store.protocol;

import io.kringle.StoreEntry;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.store.StoreConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The internal, callback-based reads and writes of the key-value store, which a {@link NearCache}
 * may serve. A key is 1 to 1 024 bytes of UTF-8, and a value at most {@link
 * StoreConfig#maxValueBytes}. Methods are called within a step of the node, and each callback runs
 * exactly once, within a step.
 */
public interface KeyValues {

  /** Reads a key linearizably. */
  void get(String key, Consumer<Result<Entry>> done);

  /**
   * Reads many keys, each like {@link #get}; the result is not a snapshot. Sends one request per
   * leader, as long as the response fits into a message.
   *
   * @param keys at most {@value io.kringle.replication.Records#MAX_BATCH}
   * @param done receives the results in order, with {@code TOO_LARGE} for the keys beyond {@link
   *     io.kringle.replication.Records#MAX_BATCH_BYTES} of values. The whole call fails with {@code
   *     INVALID} if there are too many keys, or with {@code OVERLOADED}
   */
  void getAll(List<String> keys, Consumer<Result<List<Result<Entry>>>> done);

  /**
   * Writes and deletes many keys, each independently and under its own condition. Writes to the
   * same key take effect in any order. Sends one request per leader, as long as it fits a message.
   *
   * @param writes at most {@value io.kringle.replication.Records#MAX_BATCH}, with a total of {@link
   *     io.kringle.replication.Records#MAX_BATCH_BYTES}
   * @param done receives the results in order. The whole call fails, without effect, with {@code
   *     INVALID} if there are too many writes, {@code TOO_LARGE} or {@code OVERLOADED}
   */
  void writeAll(List<Write> writes, Consumer<Result<List<Result<WriteOutcome>>>> done);

  default void put(
      String key, Bytes value, WriteCondition condition, Consumer<Result<WriteOutcome>> done) {
    put(key, value, condition, Optional.empty(), done);
  }

  /**
   * Writes a value if the condition holds.
   *
   * @param timeToLive from 1 ms to 100 years, or empty; the expiry creates a new version
   */
  default void put(
      String key,
      Bytes value,
      WriteCondition condition,
      Optional<Duration> timeToLive,
      Consumer<Result<WriteOutcome>> done) {
    put(new Write(key, condition, Optional.of(value), timeToLive), done);
  }

  /** Applies a write of any kind. */
  void put(Write write, Consumer<Result<WriteOutcome>> done);

  /** Deletes a value if the condition holds. The outcome has the version of the tombstone. */
  default void delete(String key, WriteCondition condition, Consumer<Result<WriteOutcome>> done) {
    put(new Write(key, condition, Optional.empty()), done);
  }

  /**
   * Reads a value, applies {@code resolver}, and writes the result if no other write intervened.
   * Retries after a conflict. This node's updates of one key run one at a time, in order.
   *
   * @param done receives the current entry, even if the resolver wrote nothing; {@code
   *     RETRIES_EXHAUSTED} after {@link UpdateOptions#attempts} conflicts; {@code REFUSED} if the
   *     resolver threw
   */
  default void update(
      String key, Resolver resolver, UpdateOptions options, Consumer<Result<Updated>> done) {
    update(key, AsyncResolver.inTheStep(resolver), options, done);
  }

  /**
   * Updates a value with an asynchronous resolver. If the resolver exceeds the timeout of the whole
   * update, the update fails with {@code UNAVAILABLE} and the late result is ignored.
   */
  void update(
      String key, AsyncResolver resolver, UpdateOptions options, Consumer<Result<Updated>> done);

  /**
   * Runs a transaction, and repeats its body after a conflict. It always reads from the ring.
   *
   * @param done receives what the committed run has decided, which may be a failure; {@code
   *     UNAVAILABLE} after the time limit of an update; {@code RETRIES_EXHAUSTED}
   */
  <T> void transact(TransactionBody<T> body, Consumer<Result<TransactionBody.Committed<T>>> done);

  /** Computes a new value from the current one. May run several times, and must not block. */
  @FunctionalInterface
  interface Resolver {
    /** Returns what to write. */
    Update<Bytes> resolve(Entry current);

    /** Calls {@link #resolve}, and turns any exception into {@code REFUSED}. */
    // Justification: an exception in application code is a result, not a broken invariant.
    @SuppressWarnings("IllegalCatch")
    default Result<Update<Bytes>> result(Entry current) {
      try {
        return Result.ok(resolve(current));
      } catch (RuntimeException mistake) {
        return Result.failed(Failure.Kind.REFUSED, "threw " + mistake);
      }
    }
  }

  /** Computes a new value from the current one, in the same step or a later one. */
  @FunctionalInterface
  interface AsyncResolver {
    /**
     * Calls {@code done} once, within a step: with what to write, or with a failure, whose message
     * is then prefixed with the key.
     */
    void resolve(Entry current, Consumer<Result<Update<Bytes>>> done);

    static AsyncResolver inTheStep(Resolver resolver) {
      return (current, done) -> done.accept(resolver.result(current));
    }
  }

  /**
   * A key with its stored value.
   *
   * @param version 0 if the key was never written
   * @param value empty if the key was deleted or never written
   * @param timeToLive the time until the value expires; empty if it does not
   * @param fence the newest fencing token that the key has seen; 0: none
   */
  record Entry(
      String key,
      long version,
      Optional<Bytes> value,
      Optional<String> contentType,
      Optional<Duration> timeToLive,
      long fence) {
    public Entry(String key, long version, Optional<Bytes> value) {
      this(key, version, value, Optional.empty(), Optional.empty(), 0);
    }

    /** Returns this entry as the Java API presents it. */
    public StoreEntry toStoreEntry() {
      OptionalLong token = fence > 0 ? OptionalLong.of(fence) : OptionalLong.empty();
      return new StoreEntry(key, version, value.map(Bytes::array), contentType, timeToLive, token);
    }

    /** Returns this entry as of a later time. The time to live does not fall below 1 ms. */
    Entry after(Duration elapsed) {
      Optional<Duration> left =
          timeToLive.map(time -> Duration.ofMillis(Math.max(1, time.minus(elapsed).toMillis())));
      return new Entry(key, version, value, contentType, left, fence);
    }
  }

  /**
   * The result of an update.
   *
   * @param entry the latest entry known to this node
   * @param written false if the resolver chose to write nothing
   * @param attempts the number of times that the resolver ran
   */
  record Updated(Entry entry, boolean written, int attempts) {}
}
