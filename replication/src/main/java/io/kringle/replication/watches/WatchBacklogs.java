package io.kringle.replication.watches;

import io.kringle.replication.watches.WatchMessage.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  private void hold(Waiting waiting) {
    bytes += REFERENCE_BYTES + (waiting.backlogs++ == 0 ? waiting.change.heapBytes() : 0);
  }

  private void release(Waiting waiting) {
    bytes -= REFERENCE_BYTES + (--waiting.backlogs == 0 ? waiting.change.heapBytes() : 0);
  }

  /** A change, and the number of backlogs that have it. */
  static final class Waiting {
    final Change change;
    private int backlogs;

    Waiting(Change change) {
      this.change = change;
    }
  }

  /** The latest change of each key that one listener has yet to get, oldest key first. */
  final class Backlog {
    private final Map<String, Waiting> changes = new LinkedHashMap<>();
    private final Runnable startOver;

    /** {@code startOver} must clear the backlog. */
    Backlog(Runnable startOver) {
      this.startOver = startOver;
    }

    boolean isEmpty() {
      return changes.isEmpty();
    }

    void add(Waiting waiting) {
      hold(waiting);
      Optional.ofNullable(changes.put(waiting.change.key(), waiting))
          .ifPresent(WatchBacklogs.this::release);
      behind.add(this);
    }

    /** Returns the oldest changes that fit a number of bytes, and at least one. */
    List<Change> first(long maxBytes) {
      List<Change> first = new ArrayList<>();
      long left = maxBytes;
      for (Waiting waiting : changes.values()) {
        left -= waiting.change.heapBytes();
        if (left < 0 && !first.isEmpty()) {
          break;
        }
        first.add(waiting.change);
      }
      return first;
    }

    void removeAll(List<Change> some) {
      for (Change change : some) {
        release(Objects.requireNonNull(changes.remove(change.key())));
      }
      if (changes.isEmpty()) {
        behind.remove(this);
      }
    }

    /** Returns a copy. */
    List<Change> all() {
      return changes.values().stream().map(waiting -> waiting.change).toList();
    }
  }
}
