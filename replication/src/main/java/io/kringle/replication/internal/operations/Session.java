package io.kringle.replication.internal.operations;

import io.kringle.replication.Write;
import io.kringle.replication.messages.OpId;
import io.kringle.replication.messages.RecordMessage;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The writes of this node since its start. Each tells the leader which of those before it have
 * ended, so that records remember only what may be tried again.
 *
 * <p>Invariant: {@code underWay} is in ascending order, and has each counter whose caller waits.
 */
final class Session {
  private final long number;
  private final Set<Long> inFlight = new LinkedHashSet<>();
  private long next;

  /** A session without writes, of a number that no other session has. */
  Session(long number) {
    this.number = number;
  }

  /** A write that begins now. Until {@link #end} each try of it is answered alike. */
  RecordMessage.WriteRequest begin(Write write) {
    long counter = next++;
    inFlight.add(counter);
    return new RecordMessage.WriteRequest(
        new OpId(number, counter), write, 0, inFlight.iterator().next());
  }

  /**
   * The caller gets its answer now; no try is made after this, though an earlier one may arrive.
   */
  void end(RecordMessage.WriteRequest request) {
    inFlight.remove(request.op().counter());
  }
}
