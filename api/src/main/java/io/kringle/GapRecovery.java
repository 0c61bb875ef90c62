package io.kringle;

import java.util.List;

/**
 * The result of {@link Kringle#recoverGap}, which restarts a lost key range without its data.
 *
 * @param range the ids that are or would be declared empty
 * @param absent the members that did not respond, and may have a replica of the range
 * @param obstacles the reasons against declaring the range empty, one line each
 * @param recovered whether the range was declared empty
 */
public record GapRecovery(
    IdRange range, List<RingMember> absent, List<String> obstacles, boolean recovered) {
  /** Copies the lists. */
  public GapRecovery {
    absent = List.copyOf(absent);
    obstacles = List.copyOf(obstacles);
  }
}
