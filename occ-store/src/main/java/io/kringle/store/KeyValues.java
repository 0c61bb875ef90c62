package io.kringle.store;

import io.kringle.WriteCondition;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Records;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Bytes;
import io.kringle.ring.Failure;
import io.kringle.ring.Result;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The key-value store. A key is 1 to 1 024 bytes of UTF-8; a value up to {@link
 * StoreConfig#maxValueBytes}. Called within a step of the node; callbacks come in a step of the
 * node, exactly once.
 */
public interface KeyValues {

  /** Reads, linearizably. */
  void get(String key, Consumer<Result<Entry>> done);

  /**
   * Reads from any replica, also without a majority: the value and version may be older than the
   * latest.
   */
  void getStale(String key, Consumer<Result<Entry>> done);

  /**
   * Reads many keys, each as {@link #get} does; the reads are not one snapshot. Each leader is
   * asked once, as long as its answer fits a message.
   *
   * @param keys at most {@value io.kringle.replication.Records#MAX_BATCH}
   * @param done what became of each, in their order; {@code TOO_LARGE} for those that come when
   *     others have {@link io.kringle.replication.Records#MAX_BATCH_BYTES} of values already. Or
   *     for the whole: {@code INVALID} if there are too many, {@code OVERLOADED}
   */
  void getAll(List<String> keys, Consumer<Result<List<Result<Entry>>>> done);

  /**
   * Puts and deletes many keys, each under its condition and for itself: some may take effect and
   * others not. Several writes of one key take effect in any order. Each leader is asked once, as
   * long as the request fits a message.
   *
   * @param writes at most {@value io.kringle.replication.Records#MAX_BATCH}, with {@link
   *     io.kringle.replication.Records#MAX_BATCH_BYTES} together
   * @param done what became of each, in their order. Or for the whole, nothing done: {@code
   *     INVALID} if there are too many, {@code TOO_LARGE}, {@code OVERLOADED}
   */
  void writeAll(List<Write> writes, Consumer<Result<List<Result<WriteOutcome>>>> done);

  /** Writes under a condition; the value stays until it is replaced or deleted. */
  default void put(
      String key, Bytes value, WriteCondition condition, Consumer<Result<WriteOutcome>> done) {
    put(key, value, condition, Optional.empty(), done);
  }

  /**
   * Writes under a condition.
   *
   * @param timeToLive after which the value is deleted, by a version of its own: a millisecond to
   *     100 years; empty: never
   */
  default void put(
      String key,
      Bytes value,
      WriteCondition condition,
      Optional<Duration> timeToLive,
      Consumer<Result<WriteOutcome>> done) {
    put(new Write(key, condition, Optional.of(value), timeToLive), done);
  }

  /** Carries out a write that has a value. */
  void put(Write write, Consumer<Result<WriteOutcome>> done);

  /** Deletes under a condition; the tombstone's version is the outcome. */
  void delete(String key, WriteCondition condition, Consumer<Result<WriteOutcome>> done);

  /**
   * Reads, lets {@code resolver} make a new value, and writes it if there was no other write
   * meanwhile; on each conflict it tries again after a back-off. The new value stays, also where
   * the old one had a time to live.
   *
   * @param done the entry as it is now, also when the resolver abandoned; {@code RETRIES_EXHAUSTED}
   *     after {@link UpdateOptions#attempts} conflicts; {@code REFUSED} if the resolver threw
   */
  default void update(
      String key, Resolver resolver, UpdateOptions options, Consumer<Result<Updated>> done) {
    update(key, AsyncResolver.inTheStep(resolver), options, done);
  }

  /**
   * As above, with a resolver that takes its time: meanwhile others may write, which is a conflict.
   * One that takes longer than an update may as a whole ends it as {@code UNAVAILABLE}, nothing
   * written; what it makes afterwards is ignored.
   */
  void update(
      String key, AsyncResolver resolver, UpdateOptions options, Consumer<Result<Updated>> done);

  /**
   * Reads some of the keys that have a value, in the order of their ids. A walk over all of them
   * goes on with the cursor of each page until one has none. A page is full, see {@link
   * Records#scan}, unless it is the last. A key that had a value all the time is met once, whatever
   * happens to the ring meanwhile.
   *
   * @param after the cursor of the page before; empty: from the beginning. Any other text fails
   *     with {@code INVALID}
   * @param prefix of the keys that are wanted; empty: all
   * @param limit how many at the most, 1 to {@value io.kringle.replication.Scan#MAX_LIMIT}
   */
  void scan(Optional<String> after, String prefix, int limit, Consumer<Result<Page>> done);

  /**
   * Watches a key, or all keys that begin alike: tells what is there, and then what changes. See
   * {@link Records#watch} for what it promises, and for its bounds.
   *
   * @return what ends it; or {@code OVERLOADED}, {@code INVALID}
   */
  Result<Watch> watch(WatchTarget what, WatchListener listener);

  /** The replicas that keep a key. */
  void locate(String key, Consumer<Result<ArcStatus>> done);

  /** Makes a new value from the current one. It may run several times, and must not block. */
  @FunctionalInterface
  interface Resolver {
    /** The new value; empty abandons the update, and nothing is written. */
    Optional<Bytes> resolve(Entry current);

    /**
     * As {@link #resolve}. This is the application's code: whatever it throws is its answer, {@code
     * REFUSED}, and no broken invariant.
     */
    // Justification for the broad catch: see above.
    @SuppressWarnings("IllegalCatch")
    default Result<Optional<Bytes>> result(Entry current) {
      try {
        return Result.ok(resolve(current));
      } catch (RuntimeException mistake) {
        return Result.failed(Failure.Kind.REFUSED, "threw " + mistake);
      }
    }
  }

  /** Makes a new value from the current one, in the same step or in a later one. */
  @FunctionalInterface
  interface AsyncResolver {
    /**
     * Makes it.
     *
     * @param done to be told once, in a step of the node: the new value; empty abandons the update;
     *     a failure ends it, and is told with the key before its message
     */
    void resolve(Entry current, Consumer<Result<Optional<Bytes>>> done);

    /** One that is asked in the step. What it throws is {@code REFUSED}. */
    static AsyncResolver inTheStep(Resolver resolver) {
      return (current, done) -> done.accept(resolver.result(current));
    }
  }

  /**
   * A key with what is stored under it.
   *
   * @param key the key
   * @param version 0 if it was never written
   * @param value empty if it was never written, or is deleted
   * @param contentType as given by the writer; empty: none was given
   */
  record Entry(String key, long version, Optional<Bytes> value, Optional<String> contentType) {
    /** An entry without a content type. */
    public Entry(String key, long version, Optional<Bytes> value) {
      this(key, version, value, Optional.empty());
    }
  }

  /**
   * What a scan found.
   *
   * @param entries each with a value
   * @param next the cursor to go on with; empty: there is no more
   */
  record Page(List<Entry> entries, Optional<String> next) {
    /** Copies the list. */
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /**
   * What became of an update.
   *
   * @param entry what is stored now, as far as this node knows
   * @param written false if the resolver abandoned
   * @param attempts how often the resolver ran
   */
  record Updated(Entry entry, boolean written, int attempts) {}
}
