package io.kringle.replication;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replicated, linearizable append-only logs, each identified by a name and reachable from any node.
 * Items are numbered 1, 2, 3, …, without gaps or reuse despite failures; only a forced recovery or
 * a restore reuses numbers (see {@link LedgerEpochs}). The oldest items are trimmed according to
 * the ledger's {@link Retention}, unless a reader {@linkplain #hold holds} them. A ledger needs no
 * creation.
 *
 * <p>Call it within a step of the node. Each callback runs exactly once, in a later step.
 */
public interface Ledgers {

  /**
   * Appends an item exactly once, despite retries. This node's items with the same timeout are
   * numbered in call order, except for those with an unknown outcome.
   *
   * @param done the item's number, once a majority has it; {@code UNAVAILABLE} if it was not and
   *     will not be appended, {@code OUTCOME_UNKNOWN} if it may be, {@code TOO_LARGE}, {@code
   *     OVERLOADED}
   */
  default void append(
      LedgerName ledger, Bytes payload, Duration timeout, Consumer<Result<Appended>> done) {
    append(ledger, NewItem.of(payload), timeout, done);
  }

  /**
   * Appends an item, unless any node has appended one with the same idempotency key or outbox
   * position; {@code done} then receives that item. A key is remembered for {@link
   * io.kringle.common.Deduplication#MIN_WINDOW}, and while its item is retained and among the last
   * 1 024.
   *
   * @param done as above; also {@code UNAVAILABLE} if its chunks have been removed, or its position
   *     is stale
   */
  void append(LedgerName ledger, NewItem item, Duration timeout, Consumer<Result<Appended>> done);

  /**
   * Stores the next chunk of an item that is too large for one log entry. The chunks of an upload
   * that no item adopts are removed after ten minutes.
   *
   * @param upload a random number other than 0
   * @param number from 0, in order
   * @param done the number of stored chunks; or a failure as for {@link #append}
   */
  void addChunk(
      LedgerName ledger,
      long upload,
      int number,
      Bytes chunk,
      Duration timeout,
      Consumer<Result<Integer>> done);

  /** Reads a chunk, linearizably; the result is empty if it has been removed. */
  void readChunk(
      LedgerName ledger,
      long upload,
      int number,
      Duration timeout,
      Consumer<Result<Optional<Bytes>>> done);

  /**
   * Places, advances or releases a hold, which keeps the later items beyond the retention. At
   * {@link Retention#backlogBytes}, appends fail with {@code UNAVAILABLE}, unless the ledger is set
   * to drop items. Requests may be repeated, and arrive in any order within ten minutes.
   */
  void hold(LedgerName ledger, Hold hold, Duration timeout, Consumer<Result<HoldResult>> done);

  /**
   * Returns the backlogs that have half of their quota or are a day old, among the ledgers that
   * this node leads. Their numbers may be a few minutes old.
   */
  List<Backlog> notableBacklogs();

  /**
   * Reads a page of items, linearizably.
   *
   * @param after the exclusive lower bound; 0 starts at the oldest item
   * @param done the page; or {@code UNAVAILABLE} after the timeout
   */
  void read(LedgerName ledger, long after, Duration timeout, Consumer<Result<Page>> done);

  /**
   * Sets the retention of a ledger.
   *
   * @param done the committed retention; {@code UNAVAILABLE} if it was not and will not be set,
   *     {@code OUTCOME_UNKNOWN} if it may be
   */
  default void retain(
      LedgerName ledger, Retention retention, Duration timeout, Consumer<Result<Retention>> done) {
    trim(ledger, 0, retention, timeout, done);
  }

  /**
   * Removes old items, even held ones, and sets the retention. One call removes a bounded number of
   * items; repeat it until {@link Summary#firstStored} has reached {@code before}. Numbers are not
   * reused.
   *
   * @param before a number that has once been the next one, so that it does not divide a batch
   * @param done as for {@link #retain}
   */
  void trim(
      LedgerName ledger,
      long before,
      Retention retention,
      Duration timeout,
      Consumer<Result<Retention>> done);

  /**
   * Reads the summary of a ledger, linearizably; fails with {@code UNAVAILABLE} after the timeout.
   */
  void describe(LedgerName ledger, Duration timeout, Consumer<Result<Summary>> done);

  /**
   * Whether this node leads a ledger and has applied all commits, so that listeners see every
   * further item. A deposed leader may still return true, but appends nothing.
   */
  boolean leads(Id ledger);

  /** Returns how long this node has {@link #leads led} a ledger; zero if it does not lead it. */
  Duration ledFor(Id ledger);

  /** Returns the leader of a ledger, if a local replica knows it. */
  Optional<Peer> leader(Id ledger);

  /**
   * Reads from the local replica, which may lack the latest items unless this node {@link #leads}.
   *
   * @return empty if there is no local replica, or it is damaged; that is not an empty ledger
   */
  Optional<Page> readLocal(Id ledger, long after);

  /**
   * Runs an action once {@link #readLocal} need not wait for the disk, which is usually within the
   * call.
   *
   * @return false if too many others wait, so that the action never runs
   */
  default boolean prefetchLocal(Id ledger, long after, Runnable then) {
    then.run();
    return true;
  }

  /** Adds a listener. Every listener hears of every ledger, and ignores those of other features. */
  void listen(Listener listener);

  /** Listens to the ledgers that this node leads. */
  interface Listener {
    /**
     * Called with newly committed items, in order and once each, while this node leads.
     *
     * @param items one or more items that were committed together
     * @return the number of subscribers that will receive them, which is reported to the appender
     */
    int onAppended(Id ledger, List<Item> items);

    /** Returns the number of subscribers that would receive an item now. */
    int audience(Id ledger);

    /** Called when this node has gained or lost the leadership of some ledgers. */
    void onLeadershipChanged();
  }

  /**
   * An item to append.
   *
   * @param key the idempotency key
   * @param position present if the item comes from an outbox; it replaces the key
   * @param upload the upload whose chunks the item adopts, or 0. They count towards its size, and
   *     are retained as long as it is
   * @param fingerprint if it {@linkplain RequestKey#differ differs} from that of an earlier item
   *     with the key, the append fails with {@code INVALID}
   */
  record NewItem(
      Bytes payload,
      Optional<String> key,
      Optional<OutboxPosition> position,
      long upload,
      long fingerprint) {
    /** Returns a plain item. */
    public static NewItem of(Bytes payload) {
      return of(payload, Optional.empty());
    }

    /** Returns an item with an optional idempotency key. */
    public static NewItem of(Bytes payload, Optional<String> key) {
      return of(payload, key, RequestKey.UNCHECKED);
    }

    /** Returns an item whose key may not be reused for another payload. */
    public static NewItem of(Bytes payload, Optional<String> key, long fingerprint) {
      return new NewItem(payload, key, Optional.empty(), 0, fingerprint);
    }

    /** Returns an item from an outbox. */
    public static NewItem of(Bytes payload, OutboxPosition position) {
      return new NewItem(payload, Optional.empty(), Optional.of(position), 0, RequestKey.UNCHECKED);
    }

    /** Returns a copy whose payload has been uploaded in chunks, and is replaced by a manifest. */
    public NewItem uploaded(Bytes manifest, long number) {
      return new NewItem(manifest, key, position, number, fingerprint);
    }
  }

  /** The number of an appended item, and its number of subscribers at the leader. */
  record Appended(long sequence, int audience) {}

  /**
   * A change of a hold.
   *
   * @param holder identifies the reader, and describes it in errors
   * @param generation a higher one replaces the hold, an equal one can only advance it, and a lower
   *     one has no effect
   * @param after the last item that the reader no longer needs; empty to release the hold
   * @param epoch the epoch in which that position was read
   */
  record Hold(String holder, long generation, Optional<Long> after, int epoch) {
    private static final int MAX_HOLDER_LENGTH = 2_048;

    /** Checks the ranges. */
    public Hold {
      Ranges.length("a holder", holder, MAX_HOLDER_LENGTH);
      Ranges.number("a generation", generation);
      after.ifPresent(position -> Ranges.number("a position", position));
      Ranges.notNegative("an epoch", epoch);
    }
  }

  /**
   * The result of a change of a hold.
   *
   * @param generation that of the holder's hold at the ledger
   * @param holders the number of holds of the ledger, including recently released ones
   */
  record HoldResult(Outcome outcome, long generation, int holders) {
    /** Checks the ranges. */
    public HoldResult {
      Ranges.number("a generation", generation);
      Ranges.count("holders", holders);
    }

    /** Whether the change is in effect. */
    public enum Outcome {
      APPLIED,
      /** Only a higher generation can change the hold. */
      STALE,
      /** The ledger has no room for another holder. */
      FULL
    }
  }

  /**
   * The items that the holder furthest behind still needs.
   *
   * @param bytes as {@link Retention#backlogBytes} counts them
   * @param ageMillis the age of the oldest
   */
  record Backlog(
      String ledger, String holder, long items, long bytes, long ageMillis, Retention retention) {
    /** Whether the backlog has half of its quota. */
    public boolean isLarge() {
      return usage(0) >= 0.5;
    }

    /**
     * Returns the fraction of its quota that the backlog has with some more bytes. Nobody has
     * chosen the default quota, so it gives way to a longer retention: a consumer that replays the
     * history takes no space, and must not stop the publishers.
     */
    public double usage(long more) {
      double ofQuota = (double) (bytes + more) / retention.backlogBytes();
      if (retention.backlogBytes() != Retention.DEFAULT.backlogBytes()) {
        return ofQuota;
      }
      double ofItems =
          retention.items() < Retention.UNLIMITED_ITEMS ? (double) items / retention.items() : 0;
      double ofAge = (double) ageMillis / retention.age().toMillis();
      double ofBytes = (double) bytes / retention.bytes();
      return Math.min(ofQuota, Math.max(ofItems, Math.max(ofAge, ofBytes)) / 2);
    }

    /** Whether the holder has not advanced past an item from a day ago. */
    public boolean isAbandoned() {
      return ageMillis >= Duration.ofDays(1).toMillis();
    }
  }

  /**
   * The extent of a ledger.
   *
   * @param firstStored number of the oldest item on disk, which may be past its retention
   * @param first as in {@link Page}
   * @param last as in {@link Page}
   * @param bytes the size of the retained payloads and their chunks
   * @param audience the number of subscribers at the leader
   */
  record Summary(
      long firstStored,
      long first,
      long last,
      long bytes,
      Retention retention,
      int audience,
      LedgerEpochs epochs,
      Optional<Backlog> backlog) {}

  /** An item with its number, and its leader's time of day in milliseconds since 1970. */
  record Item(long sequence, Bytes payload, long time) {}

  /**
   * A page of a ledger.
   *
   * @param first number of the oldest retained item; {@code last + 1} if there is none
   * @param last number of the newest item; 0 if none was ever appended
   * @param items consecutive items, from the requested or the oldest retained one; at most about
   *     256 KiB, or one batch that was appended together
   */
  record Page(long first, long last, List<Item> items, LedgerEpochs epochs) {
    /** Copies the items. */
    public Page {
      items = List.copyOf(items);
    }
  }
}
