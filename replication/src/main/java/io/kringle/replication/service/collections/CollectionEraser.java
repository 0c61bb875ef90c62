package io.kringle.replication.service.collections;

import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Timer;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.context.Prefetch;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes replicated sorted maps (collections) in batches, without reading their items. The first
 * change stores a marker, and the last one removes it. A leader that finds the marker continues the
 * deletion, so no handler ever sees a part of a collection.
 */
final class CollectionEraser {
  /** The key of the marker. No handler may write it. */
  static final String MARKER = "\0deleting";

  private static final Duration INTERVAL = Duration.ofMillis(10);
  private static final int PAGE_BYTES = 128 * 1024;
  private static final int MAX_REMEMBERED = 4_096;

  private final Replica replica;
  private final Leadership leadership;
  private final ArcCollections service;
  private final Map<Id, Deletion> running = new LinkedHashMap<>();

  /** The collections that are known to have no marker. */
  private final Set<Id> unmarked = BoundedMap.newSet(MAX_REMEMBERED);

  /** The collections that were deleted in this term, so that a repeated request succeeds. */
  private final Set<Id> deleted = BoundedMap.newSet(MAX_REMEMBERED);

  CollectionEraser(Replica replica, Leadership leadership, ArcCollections service) {
    this.replica = replica;
    this.leadership = leadership;
    this.service = service;
  }

  /** Whether a collection is being deleted. Continues a deletion of an earlier term. */
  boolean isDeleting(Id collection) {
    if (!running.containsKey(collection) && !unmarked.contains(collection)) {
      boolean isMarked = service.item(collection, MARKER).isPresent();
      if (service.itemReader.isDryRun()) {
        return isMarked;
      } else if (isMarked) {
        begin(collection);
      } else {
        unmarked.add(collection);
      }
    }
    return running.containsKey(collection);
  }

  boolean wasDeleted(Id collection) {
    return deleted.contains(collection);
  }

  void begin(Id collection) {
    unmarked.remove(collection);
    Deletion deletion = new Deletion(collection);
    running.put(collection, deletion);
    deletion.schedule();
  }

  void end() {
    running.values().forEach(deletion -> deletion.timer.cancel());
    running.clear();
    unmarked.clear();
    deleted.clear();
  }

  private final class Deletion {
    private final Id collection;
    private final Prefetch prefetch = new Prefetch(replica.node.storage);
    private Timer timer = Timer.NONE;

    /** The keys that stay; empty until the marker is proposed. */
    private Optional<List<String>> kept = Optional.empty();

    private String cursor = "";
    private boolean isEmpty;

    Deletion(Id collection) {
      this.collection = collection;
    }

    void schedule() {
      timer = replica.node.world.after(INTERVAL, this::step);
    }

    /** Proposes one change at a time, so that each sees the result of all earlier ones. */
    private void step() {
      if (!replica.range().contains(collection)) {
        running.remove(collection);
        return;
      }
      schedule();
      if (!leadership.mayPropose() || service.hasPendingChange(collection)) {
        return;
      }
      if (kept.isEmpty()) {
        mark();
      } else if (!isEmpty) {
        Runnable scan = () -> service.itemReader.scan(collection, cursor, PAGE_BYTES);
        // The next step is scheduled already.
        if (prefetch.isReady(from -> service.itemReader.dryRun(from, scan), () -> {})) {
          removeBatch(kept.get());
        }
      } else {
        finish();
      }
    }

    private void mark() {
      List<Item> puts =
          new ArrayList<>(
              service.handlers.ask(
                  collection,
                  it -> it.remainder(collection, RingCollections.termOf(replica)),
                  List.of()));
      puts.add(new Item(MARKER, Bytes.EMPTY));
      kept = Optional.of(puts.stream().map(Item::key).toList());
      service.append(collection, puts, List.of());
    }

    private void removeBatch(List<String> staying) {
      List<String> keys =
          service.items(collection, cursor, PAGE_BYTES).stream().map(Item::key).toList();
      if (keys.isEmpty()) {
        isEmpty = true;
        service.append(collection, List.of(), List.of(MARKER));
      } else {
        cursor = keys.getLast();
        service.append(
            collection, List.of(), keys.stream().filter(k -> !staying.contains(k)).toList());
      }
    }

    private void finish() {
      timer.cancel();
      running.remove(collection);
      deleted.add(collection);
      replica.node.world.report(Event.of("collection-deleted").with("collection", collection));
      service.onDeleted(collection);
    }
  }
}
