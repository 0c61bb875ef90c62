package io.kringle.replication;

import java.util.List;

/**
 * The health of the Raft group that replicates a key range (arc), as one of its nodes sees it.
 *
 * @param state whether the records are available
 * @param problems descriptions of the problems, with abbreviated node ids
 */
public record ArcHealth(State state, List<String> problems) {
  public static final ArcHealth OK = new ArcHealth(State.OK, List.of());

  public ArcHealth {
    problems = List.copyOf(problems);
  }

  /** The availability of an arc's records. */
  public enum State {
    /** Fully available, with no problems. */
    OK,

    /** Readable, and writable unless a problem says otherwise; one more failure may end that. */
    DEGRADED,

    /** Neither readable nor writable: it has no leader or no majority, or is being restored. */
    UNAVAILABLE
  }
}
