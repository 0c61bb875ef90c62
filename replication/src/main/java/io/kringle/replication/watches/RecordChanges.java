package io.kringle.replication.watches;

import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.StorageReader;
import io.kringle.replication.arcs.leader.DecodedRow;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.RecoveryFence;
import io.kringle.replication.messages.stored.RowChange;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.raft.Replica;
import io.kringle.replication.records.KeyWalk;
import io.kringle.replication.records.RecordRows;
import io.kringle.replication.watches.WatchMessage.WatchReply;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Finds the records that changed after a Raft log index, for watchers. Every record stores the
 * index of its version. Recently changed keys are cached; older changes need a chunked scan. The
 * first state of a prefix comes from the key index.
 *
 * <p>An instance for {@linkplain WatchMessage.WatchRequest#isInvalidation invalidations} reports
 * intents too. It orders records by the last entry that has touched them, which never decreases.
 *
 * <p>Invariants: each key that changed after {@code since} is cached under its latest index; there
 * are at most {@value #MAX_KEYS}.
 */
final class RecordChanges {
  static final int MAX_KEYS = 1_024;
  private static final int LOOK_BACK = 512;
  private static final int LOOK_BACK_BYTES = 4 << 20;
  private static final int CHUNK_BYTES = 256 * 1024;

  private final Replica replica;
  private final TreeSet<Changed> byIndex =
      new TreeSet<>(Comparator.comparingLong(Changed::index).thenComparing(Changed::key));
  private final Map<String, Changed> byKey = new HashMap<>();
  private final boolean isInvalidation;
  private long since;

  private record Changed(long index, String key, Id id) {}

  /** Starts with the keys at the end of the log, so that no watch needs a scan after a failover. */
  RecordChanges(Replica replica, boolean isInvalidation) {
    this.replica = replica;
    this.isInvalidation = isInvalidation;
    this.since = start(replica);
    long bytes = 0;
    for (long index = replica.applied(); index > since; index--) {
      if (replica.log.entry(index) instanceof Entry.Rows entry) {
        for (RowChange row : entry.rows()) {
          bytes += row.key().length() + row.value().size();
          boolean isRecord = row.value().size() > 0 && !StorageKeys.isReserved(row.key());
          if (isRecord
              && (isInvalidation || row.has(RowChange.NEW_VERSION))
              && !byKey.containsKey(row.key())) {
            update(new Changed(index, row.key(), row.id()));
          }
        }
      }
      since = bytes > LOOK_BACK_BYTES ? Math.max(since, index - 1) : since;
    }
  }

  private static long start(Replica replica) {
    return Math.max(replica.log.base(), replica.applied() - LOOK_BACK);
  }

  /** Reads what the constructor will read. */
  static void dryRunStart(StorageReader reader, Replica replica) {
    reader.log(replica.arc, start(replica) + 1, replica.applied(), LOOK_BACK_BYTES);
  }

  /** Reads what {@link #changesFor} will read, also if there is no instance yet. */
  static void dryRun(
      StorageReader reader, Replica replica, Optional<RecordChanges> known, WatchRequest request) {
    Arc arc = request.within(replica.range());
    long after = request.after();
    if (after == WatchRequest.FROM_NOW) {
      return;
    }
    long since = known.map(changes -> changes.since).orElseGet(() -> start(replica));
    if (request.exact()) {
      RecordRows.load(replica.node.codec, reader, arc.from(), request.text());
    } else if (request.target() == 0 && after >= since) {
      known.ifPresent(changes -> changes.readRecent(reader, arc, request));
    } else if (after == 0) {
      new KeyWalk(replica, arc, MAX_KEYS, request.values(), (key, state) -> true)
          .dryRun(reader, request.text(), request.fromKey());
    } else if (!request.prefersReset()) {
      RecordRows.scan(replica.node.codec, reader::scan, arc, Optional.empty(), CHUNK_BYTES);
    }
  }

  private void readRecent(StorageReader reader, Arc arc, WatchRequest request) {
    long bytes = 0;
    for (Changed at : after(request)) {
      // A stored record is larger than its change.
      if (bytes <= 2L * CHUNK_BYTES && arc.contains(at.id()) && request.matches(at.key())) {
        bytes += RecordRows.load(replica.node.codec, reader, at.id(), at.key());
      }
    }
  }

  private long position(StoredState state) {
    return isInvalidation ? state.index() : state.changed();
  }

  private Set<Changed> after(WatchRequest request) {
    return byIndex.tailSet(new Changed(request.after() + 1, "", Id.ZERO));
  }

  void update(DecodedRow row) {
    LargeRecord.stateOf(row.value())
        .ifPresent(state -> update(new Changed(position(state), row.key(), row.id())));
  }

  private void update(Changed change) {
    if (change.index() <= since) {
      return;
    }
    Changed before = byKey.put(change.key(), change);
    if (before != null) {
      byIndex.remove(before);
    }
    byIndex.add(change);
    if (byIndex.size() > MAX_KEYS) {
      Changed eldest = Objects.requireNonNull(byIndex.pollFirst());
      byKey.remove(eldest.key());
      since = eldest.index();
    }
  }

  /**
   * Whether the answer to a request is one chunk of a {@link CatchUpScan}, unless it is a reset.
   */
  boolean needsScan(WatchRequest request) {
    return isBeyondCache(request) && !request.prefersReset();
  }

  private boolean isBeyondCache(WatchRequest request) {
    return !request.exact()
        && request.after() > 0
        && (request.target() != 0 || request.after() < since);
  }

  /** Answers from the applied state; empty if a record is corrupt. */
  Optional<WatchReply> changesFor(WatchRequest request) {
    Arc arc = request.within(replica.range());
    long after = request.after();
    boolean mayMiss = !request.exact() && after > 0 && after < replica.marks().purgedIndex();
    boolean isUnplaced = after == WatchRequest.FROM_NOW && request.lagMillis() > 0;
    // An index from the future stems from a log that a forced recovery has discarded.
    boolean isLost =
        after > replica.applied() || precedesRecovery(after) || precedesRecovery(request.target());
    if (mayMiss || isUnplaced || isLost || (request.prefersReset() && isBeyondCache(request))) {
      return Optional.of(reply(arc, 0, false, true, List.of()));
    }
    if (after == WatchRequest.FROM_NOW) {
      return Optional.of(reply(arc, replica.known(), true, false, List.of()));
    }
    if (request.exact()) {
      return keyChange(arc, request);
    }
    if (needsScan(request)) {
      return walk(arc, request);
    }
    // The index has no tombstones, which only the first state can do without.
    boolean isCached = request.target() == 0 && after >= since;
    return isCached ? recentChanges(arc, request) : walkByKey(arc, request);
  }

  /** Whether a watcher at this index may have received changes that a recovery has undone. */
  private boolean precedesRecovery(long index) {
    Optional<RecoveryFence> fence = replica.configuration().fence();
    return index > 0 && fence.isPresent() && index < fence.get().generation();
  }

  private static WatchReply reply(
      Arc arc, long upTo, boolean all, boolean reset, List<WatchMessage.Change> changes) {
    return new WatchReply(arc.to(), arc.to(), upTo, all, reset, changes, Optional.empty());
  }

  /** Reports the state of a key if it has changed, or if its tombstone may have been collected. */
  private Optional<WatchReply> keyChange(Arc arc, WatchRequest request) {
    long after = request.after();
    return RecordRows.read(replica, arc.from(), request.text())
        .map(state -> {
          boolean mayBeGone = state.version() == 0 && after < replica.marks().purgedIndex();
          boolean isNews = after == 0 || state.changed() > after || mayBeGone;
          List<WatchMessage.Change> changes =
              isNews ? List.of(change(request.text(), state, request)) : List.of();
          return reply(arc, replica.known(), true, false, changes);
        });
  }

  /** A reply ends between two entries, because the watcher continues after an index. */
  private Optional<WatchReply> recentChanges(Arc arc, WatchRequest request) {
    List<WatchMessage.Change> changes = new ArrayList<>();
    long index = request.after();
    int beforeIndex = 0;
    int bytes = 0;
    for (Changed at : after(request)) {
      if (at.index() > index) {
        index = at.index();
        beforeIndex = changes.size();
      }
      if (arc.contains(at.id()) && request.matches(at.key())) {
        Optional<StoredState> state = RecordRows.read(replica, at.id(), at.key());
        if (state.isEmpty()) {
          replica.damaged(at.id());
          return Optional.empty();
        }
        WatchMessage.Change change = change(at.key(), state.get(), request);
        bytes += change.key().length() + change.valueBytes();
        if (bytes > CHUNK_BYTES && beforeIndex > 0) {
          return Optional.of(reply(arc, index - 1, false, false, changes.subList(0, beforeIndex)));
        }
        if (isNews(request, state.get())) {
          changes.add(change);
        }
      }
    }
    return Optional.of(reply(arc, replica.known(), true, false, changes));
  }

  /** Scans one chunk. The target index defers concurrent changes, so that none is sent twice. */
  private Optional<WatchReply> walk(Arc arc, WatchRequest request) {
    long target = request.target() == 0 ? replica.known() : request.target();
    List<StoredRecord> chunk =
        RecordRows.scan(
            replica.node.codec, replica.node.storage::scan, arc, Optional.empty(), CHUNK_BYTES);
    List<WatchMessage.Change> changes = new ArrayList<>();
    for (StoredRecord item : chunk) {
      Optional<Stored> stored = RecordChecksum.open(replica.node.codec, item.record());
      if (stored.isEmpty()) {
        replica.damaged(item.id());
        return Optional.empty();
      }
      if (stored.get() instanceof StoredState state
          && position(state) > request.after()
          && position(state) <= target
          && request.matches(item.key())
          && isNews(request, state)) {
        changes.add(change(item.key(), state, request));
      }
    }
    Id end = chunk.isEmpty() ? arc.to() : chunk.getLast().id().next();
    return Optional.of(
        new WatchReply(end, arc.to(), target, false, false, changes, Optional.empty()));
  }

  /** As {@link #walk}, but reads only the records with the prefix. */
  private Optional<WatchReply> walkByKey(Arc arc, WatchRequest request) {
    long target = request.target() == 0 ? replica.known() : request.target();
    List<WatchMessage.Change> changes = new ArrayList<>();
    BiPredicate<String, StoredState> take =
        (key, state) ->
            position(state) <= target
                && isNews(request, state)
                && changes.add(change(key, state, request));
    KeyWalk walk = new KeyWalk(replica, arc, MAX_KEYS, request.values(), take);
    Optional<String> next = walk.run(request.text(), request.fromKey());
    boolean all = request.target() == 0 && next.isEmpty();
    return walk.isDamaged()
        ? Optional.empty()
        : Optional.of(new WatchReply(arc.to(), arc.to(), target, all, false, changes, next));
  }

  /** A watch that has received nothing yet needs no tombstones. */
  private static boolean isNews(WatchRequest request, StoredState state) {
    return request.after() > 0
        || (request.isInvalidation() ? state.isIndexed() : state.value().isPresent());
  }

  private static WatchMessage.Change change(String key, StoredState state, WatchRequest request) {
    Optional<Intent> reported = state.intent().filter(intent -> request.isInvalidation());
    return new WatchMessage.Change(
        key,
        reported.map(Intent::version).orElse(state.version()),
        state.value().isPresent(),
        state.value().filter(value -> request.values()),
        state.contentType().filter(type -> request.values()),
        state.changed());
  }
}
