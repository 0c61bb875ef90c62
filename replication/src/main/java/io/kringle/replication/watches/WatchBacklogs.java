package io.kringle.replication.watches;

import io.kringle.replication.watches.WatchMessage.Change;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Bounds the changes that wait for the listeners of all {@linkplain SharedWatch shared watches}. A
 * change that waits for several of them counts once. Beyond the limit, the watch that has been
 * behind for the longest time starts over.
 */
final class WatchBacklogs {
  /** The heap for one watch's reference to a change. */
  private static final int REFERENCE_BYTES = 64;

  private final long limit;

  /** The number of references to each change. */
  private final IdentityHashMap<Change, Integer> references = new IdentityHashMap<>();

  /** Those that are not empty, oldest first. */
  private final SequencedSet<Backlog> behind = new LinkedHashSet<>();

  private long bytes;

  WatchBacklogs(long limit) {
    this.limit = limit;
  }

  void trim() {
    while (bytes > limit) {
      behind.getFirst().startOver.run();
    }
  }

  private void hold(Change change) {
    boolean isFirst = references.merge(change, 1, Integer::sum) == 1;
    bytes += REFERENCE_BYTES + (isFirst ? change.heapBytes() : 0);
  }

  private void release(Change change) {
    boolean isLast =
        references.computeIfPresent(change, (_, count) -> count == 1 ? null : count - 1) == null;
    bytes -= REFERENCE_BYTES + (isLast ? change.heapBytes() : 0);
  }

  /** The latest change of each key that one listener has yet to get, oldest key first. */
  final class Backlog {
    private final Map<String, Change> changes = new LinkedHashMap<>();
    private final Runnable startOver;

    /** {@code startOver} must clear the backlog. */
    Backlog(Runnable startOver) {
      this.startOver = startOver;
    }

    boolean isEmpty() {
      return changes.isEmpty();
    }

    void add(Change change) {
      hold(change);
      Optional.ofNullable(changes.put(change.key(), change)).ifPresent(WatchBacklogs.this::release);
      behind.add(this);
    }

    /** Returns the oldest changes that fit a number of bytes, and at least one. */
    List<Change> first(long maxBytes) {
      List<Change> first = new ArrayList<>();
      long left = maxBytes;
      for (Change change : changes.values()) {
        left -= change.heapBytes();
        if (left < 0 && !first.isEmpty()) {
          break;
        }
        first.add(change);
      }
      return first;
    }

    void removeAll(List<Change> some) {
      for (Change change : some) {
        changes.remove(change.key());
        release(change);
      }
      if (changes.isEmpty()) {
        behind.remove(this);
      }
    }

    /** Returns a copy. */
    List<Change> all() {
      return List.copyOf(changes.values());
    }
  }
}
