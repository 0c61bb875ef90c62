package io.kringle.replication.raft;

import io.kringle.replication.Reads;
import io.kringle.replication.context.Prefetch;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Loads the records that a replica's log entries will read, concurrently and as soon as they are
 * appended. A replica applies what it commits in the same step, so it raises its commit index only
 * over loaded entries. Raft allows any server to learn late of a commit.
 *
 * <p>Invariant: the uncommitted entries up to {@code examined} are loaded, or in {@code loading}.
 */
final class EntryLoader {
  private static final int MAX_LOADING = 256;

  /** Entries further ahead of the commit index wait, or their records might be evicted again. */
  private static final int MAX_AHEAD = 4_096;

  private static final int LOG_BYTES = 256 * 1024;

  private final Replica replica;
  private final Runnable onLoaded;

  private final Prefetch ofLog;
  private final NavigableMap<Long, Prefetch> loading = new TreeMap<>();
  private long examined;

  /** {@code onLoaded} runs when {@link #loadedUpTo} may have grown. */
  EntryLoader(Replica replica, Runnable onLoaded) {
    this.replica = replica;
    this.onLoaded = onLoaded;

    this.ofLog = new Prefetch(replica.node.storage);
  }

  /** Starts the loads for new entries, and returns the index up to which none is missing. */
  long loadedUpTo() {
    examined = Math.max(examined, replica.commit());
    if (!replica.isAlive()) {
      return replica.commit();
    }
    if (replica.isRepairing()) {
      // Nothing is applied, and the repair needs to know the committed splits.
      return replica.log.last();
    }
    long last = Math.min(replica.log.last(), replica.commit() + MAX_AHEAD);
    while (examined < last && loading.size() < MAX_LOADING && isInMemory(examined + 1)) {
      long index = ++examined;
      Reads ofEntry = replica.state.reads(replica.log.entry(index));
      Prefetch prefetch = new Prefetch(replica.node.storage);
      if (!prefetch.isReady(ofEntry, () -> retry(index, ofEntry, prefetch))) {
        loading.put(index, prefetch);
      }
    }
    Long first = loading.higherKey(replica.commit());
    return first == null ? examined : first - 1;
  }

  private boolean isInMemory(long index) {
    if (replica.log.isCached(index)) {
      return true;
    }
    // Most entries are small, so a miss loads many.
    Reads entry = replica.log.reads(index, 1);
    if (replica.node.storage.isCached(entry)) {
      ofLog.cancel();
      return true;
    }
    return ofLog.isReady(replica.log.reads(index, LOG_BYTES), this::loaded);
  }

  private void retry(long index, Reads ofEntry, Prefetch prefetch) {
    if (prefetch.isReady(ofEntry, () -> retry(index, ofEntry, prefetch))) {
      loading.remove(index);
      loaded();
    }
  }

  private void loaded() {
    if (replica.isAlive()) {
      onLoaded.run();
    }
  }

  /** Forgets the entries from {@code index} on, which have left the log. */
  void truncatedFrom(long index) {
    examined = Math.min(examined, index - 1);
    NavigableMap<Long, Prefetch> gone = loading.tailMap(index, true);
    gone.values().forEach(Prefetch::cancel);
    gone.clear();
  }
}
