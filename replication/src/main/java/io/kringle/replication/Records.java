package io.kringle.replication;

import io.kringle.Names;
import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.UpdateAttempt.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replicated, versioned records, linearizable per key and reachable from any node. An invalid key
 * ({@link Names}) or time to live is rejected as {@code INVALID}.
 *
 * <p>Call it within a step of the node. Each callback runs exactly once, in a later step.
 */
public interface Records {
  /** The maximum number of keys in one call of {@link #readAll} or {@link #writeAll}. */
  int MAX_BATCH = 4_096;

  /** The maximum total size of the keys and values that such a call writes or reads. */
  long MAX_BATCH_BYTES = 64L * 1024 * 1024;

  /** The minimum time to live. */
  Duration MIN_TTL = Retention.MIN_AGE;

  /** The maximum time to live. */
  Duration MAX_TTL = Retention.MAX_AGE;

  /**
   * Reads a record, linearizably.
   *
   * @param done the record, present or not; or {@code UNAVAILABLE} after the timeout
   */
  void read(String key, Duration timeout, Consumer<Result<Versioned>> done);

  /**
   * Reads a record from any replica, even without a majority. The value may be stale or expired.
   *
   * @param done the record; {@code UNAVAILABLE} if no replica answered in time, or {@code
   *     OVERLOADED}
   */
  void readStale(String key, Duration timeout, Consumer<Result<Versioned>> done);

  /**
   * Writes a record exactly once, despite retries.
   *
   * @param done written or conflict; {@code UNAVAILABLE} if it was not and will not be written,
   *     {@code OUTCOME_UNKNOWN} if it may be, {@code FENCED}, {@code TOO_LARGE}, {@code OVERLOADED}
   */
  void write(Write write, Duration timeout, Consumer<Result<WriteOutcome>> done);

  /**
   * Writes a record like {@link #write}, as one attempt of an update. Nodes whose attempts conflict
   * take turns, so the leader may delay the write or its outcome by a fraction of a second.
   */
  void update(Write write, UpdateAttempt attempt, Duration timeout, Consumer<Result<Outcome>> done);

  /**
   * Reads several records. Each read is linearizable, but together they are no snapshot. Each
   * leader gets one request, as long as its reply fits a message.
   *
   * @param done one result per key, in order; {@code TOO_LARGE} for the keys beyond {@link
   *     #MAX_BATCH_BYTES}. The whole call fails with {@code INVALID} above {@link #MAX_BATCH} keys,
   *     or with {@code OVERLOADED}
   */
  void readAll(List<String> keys, Duration timeout, Consumer<Result<List<Result<Versioned>>>> done);

  /**
   * Writes several records independently: some writes may succeed while others fail. Writes to one
   * key have no defined order. Each leader gets one request, as long as it fits a message.
   *
   * @param done one result per write, in order. The whole call fails without effect with {@code
   *     INVALID} above {@link #MAX_BATCH} writes, {@code TOO_LARGE} above {@link #MAX_BATCH_BYTES},
   *     or {@code OVERLOADED}
   */
  void writeAll(
      List<Write> writes, Duration timeout, Consumer<Result<List<Result<WriteOutcome>>>> done);

  /**
   * Reads a page of the records that have a value, in key order. Each record is read linearizably.
   * The cost is about that of the page, plus one request per arc.
   *
   * @param done a page with the requested number of records or up to 4 MiB, unless it is the last.
   *     A page ends early after half the timeout. {@code UNAVAILABLE} if any arc does not reply
   *     within the timeout, {@code INVALID} if the prefix or the start is longer than a key
   */
  void scan(KeyScan scan, Duration timeout, Consumer<Result<KeyScan.Page>> done);

  /**
   * Counts the records that a full {@link KeyScan} with this prefix and start would return.
   *
   * @param timeout applies to each request to a leader, so a large count may take longer
   * @param done the number; or a failure, as for a page
   */
  void count(String prefix, String from, Duration timeout, Consumer<Result<Long>> done);

  /**
   * Watches a key or a prefix: delivers the current state, then the changes, despite leader
   * changes, splits and lost messages. The latest state of a key is always delivered; intermediate
   * states may be skipped. Only committed versions are delivered, once each and in ascending order.
   * A watch waits while its leader holds 4 096 key polls or 1 024 prefix polls for the arc.
   *
   * @return the watch; {@code OVERLOADED} if this node has too many; or {@code INVALID}
   */
  Result<Watch> watch(WatchTarget what, WatchListener listener);

  /**
   * Reads a record with its {@linkplain Edit.Attach attachment}, linearizably. Only for members.
   *
   * @param done the requested parts, while the others are empty; or a failure, as for {@link #read}
   */
  void readAttached(String key, Parts parts, Duration timeout, Consumer<Result<Attached>> done);

  /** Sets the only receiver of the alarms of the records that this node leads. */
  void onAlarm(AlarmListener listener);

  /** Returns the operations that span several records. */
  Transactions transactions();

  /** Returns the outboxes of records. */
  Outboxes outboxes();

  /** Returns the secondary indexes of records. */
  Indexes indexes();

  /** Asks the leader of a key for the status of its arc. */
  void locate(String key, Duration timeout, Consumer<Result<ArcStatus>> done);

  /** Returns the status of each local replica, with zero as its number of records. */
  List<ArcStatus> arcs();

  /** Like {@link #arcs}, with the numbers of records. Counting holds up a busy node. */
  List<ArcStatus> countedArcs();

  /** The parts of a record that {@link #readAttached} returns. Each includes the previous one. */
  enum Parts {
    VERSION,
    ATTACHMENT,
    VALUE
  }

  /**
   * A record and its attachment.
   *
   * @param age the time since the attachment was written, by the arc's clock, which may lose time
   * @param hasOutlivedValue whether a value has been deleted or has expired in that time, even if
   *     the record has a value again
   */
  record Attached(Versioned record, Bytes data, Duration age, boolean hasOutlivedValue) {}

  /** Receives the alarms of attachments. */
  @FunctionalInterface
  interface AlarmListener {
    /**
     * Handles an alarm, which may be early after a merge of arcs. It repeats with back-off until
     * the attachment is replaced.
     *
     * @param done must run once, within seconds; a leader has few calls open at a time
     */
    void onAlarm(String key, Runnable done);
  }
}
