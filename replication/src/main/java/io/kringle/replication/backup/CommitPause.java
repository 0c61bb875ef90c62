package io.kringle.replication.backup;

import io.kringle.common.Timer;
import io.kringle.replication.raft.Leadership;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Keeps a leader from committing while backups take their snapshots. It still replicates new
 * entries, so their writes only wait. A pause ends with its snapshot, with the term, or after a
 * timeout.
 */
final class CommitPause {
  private static final Duration TIMEOUT = Duration.ofMillis(900);

  /** For the last attempt, so that a slow ring can be backed up too. */
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(4);

  private static final int MAX_PAUSES = 64;

  private final World world;
  private final Leadership leadership;

  /** The timeout of each pause, by its token. */
  private final Map<Long, Timer> timeouts = new LinkedHashMap<>();

  CommitPause(World world, Leadership leadership) {
    this.world = world;
    this.leadership = leadership;
  }

  /** Begins a pause, and returns its token; empty if there are too many. */
  OptionalLong begin(boolean isLong) {
    if (timeouts.size() >= MAX_PAUSES) {
      return OptionalLong.empty();
    }
    long token = world.random().nextLong();
    timeouts.put(token, world.after(isLong ? LONG_TIMEOUT : TIMEOUT, () -> end(token)));
    leadership.holdCommits(true);
    return OptionalLong.of(token);
  }

  /** Ends a pause, and returns whether it has lasted until now. Commits resume in a later step. */
  boolean end(long token) {
    Timer timeout = timeouts.remove(token);
    if (timeout == null) {
      return false;
    }
    timeout.cancel();
    leadership.holdCommits(!timeouts.isEmpty());
    return true;
  }
}
