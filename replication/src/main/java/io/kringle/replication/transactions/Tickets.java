package io.kringle.replication.transactions;

import io.kringle.common.Ranges;

/** Issues the numbers that order transactions by age, like a Lamport clock. */
final class Tickets {
  /** The most by which one request raises the tickets, so that no client can use them up. */
  private static final long MAX_STEP = 1 << 16;

  private long last;

  long last() {
    return last;
  }

  long next() {
    last = Math.min(Ranges.MAX_NUMBER, last + 1);
    return last;
  }

  /** Notes the ticket in a leader's reply. */
  void observed(long ticket) {
    last = Math.max(last, ticket);
  }

  /** Notes the ticket in a request. */
  void requested(long ticket) {
    observed(Math.min(ticket, last + MAX_STEP));
  }
}
