package io.kringle.replication.watches;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits how many ranges a watch polls at a time without having heard of a change there. That
 * happens if the {@link HintTree} has not reported on a range, if the range has fallen behind its
 * reports, or if its last poll has failed. An overloaded ring causes all three on every arc, and
 * would never recover if each node then polled each arc at once.
 *
 * <p>Invariant: a range waits only while {@value #MAX_POLLS} polls from this queue are in flight.
 */
final class PollQueue {
  static final int MAX_POLLS = 8;

  private final Consumer<WatchRange> poll;
  private final Set<WatchRange> waiting = new LinkedHashSet<>();
  private final Set<WatchRange> inFlight = new HashSet<>();

  PollQueue(Consumer<WatchRange> poll) {
    this.poll = poll;
  }

  /** Polls a range now, or after those that are already waiting. */
  void add(WatchRange range) {
    waiting.add(range);
    startPolls();
  }

  /** Removes a range, and returns whether it was waiting. */
  boolean remove(WatchRange range) {
    return waiting.remove(range);
  }

  /** Notes the end of any poll. */
  void ended(WatchRange range) {
    if (inFlight.remove(range)) {
      startPolls();
    }
  }

  private void startPolls() {
    while (inFlight.size() < MAX_POLLS && !waiting.isEmpty()) {
      WatchRange next = waiting.iterator().next();
      waiting.remove(next);
      inFlight.add(next);
      poll.accept(next);
    }
  }
}
