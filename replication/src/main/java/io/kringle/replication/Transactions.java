package io.kringle.replication;

import io.kringle.Transaction;
import io.kringle.common.Ranges;
import io.kringle.common.Result;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads records for optimistic transactions, and commits writes to several records atomically.
 * Together with the operations of {@link Records}, they are strictly serializable. The protocol
 * follows Percolator (Peng, Dabek, OSDI 2010), without its timestamps; see
 * docs/internals/transactions.md.
 *
 * <p>Call it within a step of the node, with valid and distinct keys. Each callback runs exactly
 * once, in a later step.
 */
public interface Transactions {
  /** The maximum number of keys in a transaction. */
  int MAX_KEYS = Transaction.MAX_KEYS;

  /** A leader aborts a transaction that is undecided this long after it has prepared a key. */
  Duration INTENT_TIMEOUT = Duration.ofSeconds(3);

  /** The age from which an intent is reported. It allows for a recovery during an election. */
  Duration INTENT_STUCK_AFTER = Duration.ofSeconds(15);

  /**
   * Reads a record once it has no intent.
   *
   * @param turn if present, the read waits until the key's leader grants this turn
   */
  void read(
      String key, Optional<TurnRequest> turn, Duration timeout, Consumer<Result<Observation>> done);

  /**
   * Applies all writes, if no record has changed since it was read. Ends the turns at all these
   * keys, unless it fails or conflicts.
   *
   * @param writes their conditions are ignored; their only edit may be {@link Edit.KeepExpiry}
   * @param turn the {@link TurnRequest#id} with which the keys were read; 0: none
   * @param timeout applies to each of up to four phases
   * @param done the outcomes of the writes in order, or empty after a conflict. Only with {@code
   *     OUTCOME_UNKNOWN} may a failed transaction have been committed
   */
  void commit(
      List<Observation> reads,
      List<Write> writes,
      long turn,
      Duration timeout,
      Consumer<Result<Optional<List<WriteOutcome.Written>>>> done);

  /**
   * Returns a ticket above all that this node has heard of, so that the transactions that already
   * wait go first (Lamport 1974, the bakery algorithm).
   */
  long nextTicket();

  /** Ends the turn at a key early, if the transaction still has it. */
  void release(String key, long turn);

  /** Waits briefly for this node's transactions to remove their intents. It may not wait at all. */
  void drain(Runnable done);

  /** Returns the number of abandoned transactions that this node has finished or aborted. */
  long recovered();

  /**
   * Returns the keys that have had an intent for {@link #INTENT_STUCK_AFTER}, oldest first, in the
   * arcs that this node leads.
   */
  List<StuckIntent> stuckIntents();

  /**
   * An intent that its recovery has not removed.
   *
   * @param age the time since this node first saw the intent
   */
  record StuckIntent(String key, Duration age) {}

  /**
   * A record as a transaction has read it.
   *
   * @param index the applied index of the arc at the read
   */
  record Observation(String key, Versioned record, long index) {}

  /**
   * A request of a transaction that has lost a conflict: that the leader delay other writers of a
   * key. Turns only make transactions fair; correctness does not depend on them.
   *
   * @param id positive, and the same for all attempts of a transaction
   * @param ticket from {@link #nextTicket}, and the same for all attempts; a lower one is older
   * @param millis how long the turn lasts at most; up to {@link #MAX_MILLIS}
   * @param isOverdue whether the transaction has waited for as long as the longest turn, and so
   *     goes before all that have not. A client needs the role {@code write} for this
   */
  record TurnRequest(long id, long ticket, long millis, boolean isOverdue) {
    /** Limits the time for which a dead transaction delays others. */
    public static final long MAX_MILLIS = 3_000;

    /** Orders transactions alike at every leader, so that none waits for another in a cycle. */
    public static final Comparator<TurnRequest> OLDEST_FIRST =
        Comparator.comparing(TurnRequest::isOverdue, Comparator.reverseOrder())
            .thenComparingLong(TurnRequest::ticket)
            .thenComparingLong(TurnRequest::id);

    public TurnRequest {
      Ranges.atLeast("the id of a turn", 1, id);
      Ranges.number("a ticket", ticket);
      Ranges.atLeast("the length of a turn", 1, millis);
      Ranges.atMost("the length of a turn", MAX_MILLIS, millis);
    }

    public boolean precedes(TurnRequest other) {
      return OLDEST_FIRST.compare(this, other) < 0;
    }
  }
}
