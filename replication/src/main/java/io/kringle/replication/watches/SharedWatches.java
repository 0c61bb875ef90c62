package io.kringle.replication.watches;

import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.PrefixIndex;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.Window;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Serves the watches for which a node has no polls of their own (ADR 63). It assigns each to a
 * {@link Cover}, and keeps the covers few: they are narrow while it can afford that, and then the
 * common prefixes of neighbours.
 *
 * <p>Invariant: every open watch belongs to one cover, whose prefix begins its text.
 */
final class SharedWatches {
  static final int MAX_WATCHES = 32_768;

  /** From this many covers on, a new one reaches to its nearest neighbour, however far that is. */
  private static final int NARROW_COVERS = 32;

  private static final int MAX_COVERS = 128;

  /** The number of watches that read their first state at a time. */
  private static final int MAX_READS = 64;

  final WatchMemory memory;
  final WatchBacklogs backlogs;
  final Window reads = new Window(MAX_READS);

  /** Opens a watch that ends with its first state. */
  final BiFunction<WatchTarget, WatchListener, OpenWatch> reader;

  private final Scheduler scheduler;
  private final BiFunction<WatchTarget, WatchListener, OpenWatch> follower;
  private final NavigableMap<String, Cover> covers = new TreeMap<>();
  private final PrefixIndex<Cover> byPrefix = new PrefixIndex<>();
  private int size;

  SharedWatches(
      Scheduler scheduler,
      WatchMemory memory,
      WatchBacklogs backlogs,
      BiFunction<WatchTarget, WatchListener, OpenWatch> follower,
      BiFunction<WatchTarget, WatchListener, OpenWatch> reader) {
    this.scheduler = scheduler;
    this.memory = memory;
    this.backlogs = backlogs;
    this.follower = follower;
    this.reader = reader;
  }

  /** A cover reports neither intents nor internal keys. */
  static boolean admits(WatchTarget what) {
    return what.withValues() && !what.fromNow() && !what.text().startsWith(Names.INTERNAL);
  }

  int size() {
    return size;
  }

  Result<Watch> open(WatchTarget what, WatchListener listener) {
    Optional<Cover> cover = size < MAX_WATCHES ? coverOf(what.text(), 0) : Optional.empty();
    if (cover.isEmpty()) {
      return Result.failed(
          Failure.Kind.OVERLOADED, "too many watches on this node: %d are open".formatted(size));
    }
    size++;
    SharedWatch watch = new SharedWatch(this, what, listener, cover.get());
    cover.get().add(watch);
    later(watch::proceed);
    return Result.ok(watch);
  }

  /** Finds or opens a cover whose prefix has a minimum length. */
  private Optional<Cover> coverOf(String text, int minLength) {
    List<Cover> matching = byPrefix.matching(text);
    if (!matching.isEmpty() && matching.getLast().prefix.length() >= minLength) {
      return Optional.of(matching.getLast());
    }
    String prefix = covers.size() < MAX_COVERS ? prefixFor(text, minLength) : "";
    if (prefix.length() < minLength) {
      return Optional.empty();
    }
    Cover cover = new Cover(this, prefix, follower);
    covers.put(prefix, cover);
    byPrefix.add(prefix, cover);
    return Optional.of(cover);
  }

  private String prefixFor(String text, int minLength) {
    String common = "";
    for (String neighbour : new String[] {covers.lowerKey(text), covers.higherKey(text)}) {
      String shared = neighbour == null ? "" : Prefixes.common(text, neighbour);
      common = shared.length() > common.length() ? shared : common;
    }
    int near = covers.size() < NARROW_COVERS ? Math.max(1, Hubs.parentLength(text)) : 0;
    return common.length() >= Math.max(near, minLength) ? common : text;
  }

  /**
   * Moves the watches of a denied cover to narrower ones. A client does not know the prefixes of
   * its token, and finds them in this way.
   */
  void narrow(Cover denied, Failure denial) {
    retire(denied);
    for (SharedWatch watch : denied.watches()) {
      int minLength = denied.prefix.length() + 1;
      Optional<Cover> next =
          watch.text().length() < minLength ? Optional.empty() : coverOf(watch.text(), minLength);
      next.ifPresentOrElse(watch::moveTo, () -> watch.fail(denial));
    }
  }

  void later(Runnable step) {
    scheduler.after(Duration.ZERO, step);
  }

  void retire(Cover cover) {
    covers.remove(cover.prefix, cover);
    byPrefix.remove(cover.prefix, cover);
  }

  void closed() {
    size--;
  }
}
