package io.kringle.replication.records;

import io.kringle.replication.UpdateAttempt;
import io.kringle.replication.Write;
import io.kringle.replication.context.Callers;
import io.kringle.replication.messages.stored.OpId;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Assigns sequence numbers to this node's writes, so that leaders can recognize retries. Each write
 * tells the leader which earlier writes have ended, so that records remember only writes that may
 * be retried.
 *
 * <p>Invariant: {@code inFlight} is ascending, and has each counter whose caller still waits.
 */
final class Session {
  private final long number;
  private final Callers callers;
  private final Set<Long> inFlight = new LinkedHashSet<>();
  private long next;

  Session(long number, Callers callers) {
    this.callers = callers;
    this.number = number;
  }

  /** Starts a write. Until {@link #end}, all its attempts get the same reply. */
  RecordMessage.WriteRequest begin(Write write, Optional<UpdateAttempt> update, long turn) {
    long counter = next++;
    inFlight.add(counter);
    RecordMessage.WriteRequest request =
        new RecordMessage.WriteRequest(
            new OpId(number, counter), write, 0, inFlight.iterator().next(), update, turn);
    return request.chargedTo(callers.ofRequest.apply(request));
  }

  /** Ends a write. No further attempt is sent, though an earlier one may still arrive. */
  void end(RecordMessage.WriteRequest request) {
    inFlight.remove(request.op().counter());
  }
}
