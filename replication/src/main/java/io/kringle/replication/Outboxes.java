package io.kringle.replication;

import io.kringle.Names;
import io.kringle.common.Result;
import io.kringle.replication.Effect.Destination;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The outboxes of records, in which the effects of committed transactions wait. A {@link Write}
 * adds {@linkplain Posting postings}, and {@link Edit.Sent} removes them. Only for members, and
 * within a step.
 */
public interface Outboxes {
  /** Begins the keys of the records that hold the effects of transactions without writes. */
  String SPARE = Names.INTERNAL + "outbox/";

  /** The maximum size of the postings in one record. */
  int MAX_BYTES = 256 << 10;

  /** Reads an outbox linearizably, without waiting for an intent. */
  void read(String key, Duration timeout, Consumer<Result<Content>> done);

  /**
   * Sets the listener for the records that this node leads, and whose first posting for some
   * destination may be due. It is called again with a back-off while the outbox stays as it is.
   */
  void onDue(Records.AlarmListener listener);

  /** Returns the number of transactions whose effects wait in the arcs that this node leads. */
  Map<Destination, Integer> waiting();

  /**
   * An outbox.
   *
   * @param postings oldest first
   * @param staged the transaction whose postings are part of the record's intent; 0 if none
   * @param epoch a number that never falls, and that jumps when the arc may have lost writes
   */
  record Content(List<Posting> postings, long staged, long epoch) {
    public Content {
      postings = List.copyOf(postings);
    }
  }
}
