package io.kringle.replication.watches;

import io.kringle.common.Failure;
import io.kringle.common.PrefixIndex;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.watches.WatchMessage.Change;
import io.kringle.ring.Id;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Follows the changes under one prefix, and passes each to the {@linkplain SharedWatch watches}
 * that it matches. It never waits for them, so a slow listener delays no other.
 *
 * <p>Invariant: while it is current, it reports every change that a read begun since then lacks.
 */
final class Cover implements WatchListener {
  final String prefix;

  private final SharedWatches shared;
  private final BiFunction<WatchTarget, WatchListener, OpenWatch> follower;
  private final Set<SharedWatch> watches = new LinkedHashSet<>();
  private final PrefixIndex<SharedWatch> byText = new PrefixIndex<>();
  private OpenWatch source;
  private boolean isAdmitted;
  private boolean isCurrent;

  Cover(
      SharedWatches shared,
      String prefix,
      BiFunction<WatchTarget, WatchListener, OpenWatch> follower) {
    this.shared = shared;
    this.prefix = prefix;
    this.follower = follower;
    this.source = follower.apply(target(prefix), this);
    listen();
  }

  private static WatchTarget target(String prefix) {
    return WatchTarget.prefix(prefix).changesOnly();
  }

  private void listen() {
    source.divert(this::distribute);
    source.whenAdmitted(result -> result.denial().ifPresentOrElse(this::onDenied, this::admit));
  }

  private void admit() {
    isAdmitted = true;
    watches().forEach(SharedWatch::proceed);
  }

  boolean isAdmitted() {
    return isAdmitted;
  }

  boolean isCurrent() {
    return isCurrent;
  }

  NavigableMap<Id, Long> indexes() {
    return source.indexes();
  }

  OptionalLong asOf(String key) {
    return source.asOf(key);
  }

  /** Returns a copy. */
  List<SharedWatch> watches() {
    return List.copyOf(watches);
  }

  void add(SharedWatch watch) {
    watches.add(watch);
    byText.add(watch.text(), watch);
  }

  void remove(SharedWatch watch) {
    watches.remove(watch);
    byText.remove(watch.text(), watch);
    if (watches.isEmpty()) {
      source.close();
      shared.retire(this);
    }
  }

  /** All watches get their changes before any delivers, because its position includes them all. */
  private void distribute(List<Change> changes) {
    Set<SharedWatch> concerned = new LinkedHashSet<>();
    for (Change change : changes) {
      WatchBacklogs.Waiting waiting = new WatchBacklogs.Waiting(change);
      for (SharedWatch watch : byText.matching(change.key())) {
        watch.offer(waiting);
        concerned.add(watch);
      }
    }
    concerned.forEach(SharedWatch::proceed);
    shared.backlogs.trim();
  }

  @Override
  public void onEvents(List<WatchEvent> events, Runnable taken) {
    if (events.getFirst() instanceof WatchEvent.Reset) {
      // The source would go on with all records under the prefix, which are more than needed.
      source.close();
      isCurrent = false;
      // Each would otherwise free its place among the reads for the next, which is to stop too.
      watches().forEach(shared.reads::withdraw);
      watches().forEach(SharedWatch::startOver);
      source = follower.apply(target(prefix), this);
      listen();
    } else {
      isCurrent = true;
      taken.run();
      watches().forEach(SharedWatch::proceed);
    }
  }

  @Override
  public void onDenied(Failure denial) {
    shared.narrow(this, denial);
  }
}
