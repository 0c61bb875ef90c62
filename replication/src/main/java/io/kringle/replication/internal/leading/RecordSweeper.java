package io.kringle.replication.internal.leading;

import io.kringle.common.Timer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.StorageReader;
import io.kringle.replication.internal.Prefetch;
import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.Leadership;
import io.kringle.replication.internal.consensus.Replica;
import io.kringle.replication.messages.BackupRows;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Scans all key-value records at the leader for cleanup work, in chunks, after its election and
 * then periodically. It finds intents, records with a time to live or an alarm, and tombstones that
 * are old enough to collect.
 *
 * <p>A log entry removes a tombstone, so that no replica can resurrect the record: each member
 * applies that entry, or receives a snapshot without the tombstone. A tombstone must stay while an
 * entry for its key is pending, and while it has a fence, an alarm or an intent.
 */
final class RecordSweeper {
  private static final int CHUNK_BYTES = 64 * 1024;
  private static final Duration BETWEEN_CHUNKS = Duration.ofMillis(10);
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(10);
  private static final int ROUNDS_PER_AGE = 4;

  /**
   * The maximum age of a tombstone, and the pause between rounds, while space is low. The tombstone
   * of a small value is as large as the record was, so deleting alone frees nothing.
   */
  private static final Duration LOW_SPACE_DELAY = Duration.ofSeconds(5);

  /** Space counts as low for this much longer, so collection passes the threshold. */
  private static final Duration LOW_SPACE_LINGER = Duration.ofMinutes(1);

  private final Replica replica;
  private final ReplicationContext node;
  private final Leadership leadership;
  private final ExpiryQueue expiry;
  private final AlarmQueue alarms;
  private final LedgerService ledgerService;
  private final CollectionService collectionService;
  private Optional<ArcStorage.RecordKey> cursor = Optional.empty();
  private boolean isInFirstPass = true;
  private Timer timer = Timer.NONE;
  private final Prefetch prefetch;

  /** When the last round ended; empty during a round. */
  private OptionalLong idleSince = OptionalLong.empty();

  RecordSweeper(
      Replica replica,
      Leadership leadership,
      ExpiryQueue expiry,
      AlarmQueue alarms,
      LedgerService ledgerService,
      CollectionService collectionService) {
    this.replica = replica;
    this.node = replica.node;
    this.leadership = leadership;
    this.expiry = expiry;
    this.alarms = alarms;
    this.prefetch = new Prefetch(node.storage);
    this.ledgerService = ledgerService;
    this.collectionService = collectionService;
  }

  void begin() {
    timer = node.world.after(BETWEEN_CHUNKS, this::step);
  }

  /** Starts over, as after an election, because a restore has replaced the data. */
  void restart() {
    end();
    cursor = Optional.empty();
    isInFirstPass = true;
    idleSince = OptionalLong.empty();
    begin();
  }

  void end() {
    timer.cancel();
    prefetch.cancel();
  }

  /** Whether records are left that this leader has not seen, and that may have deadlines. */
  boolean isInFirstPass() {
    return isInFirstPass;
  }

  /**
   * Starts the next round early if space is low, or dropped alarms are nearly due. Called twice a
   * second.
   */
  void expedite() {
    if (!leadership.members.allHaveSpace()) {
      node.noteLowSpace();
    }
    if (idleSince.isPresent()
        && node.world.now() - idleSince.getAsLong() >= LOW_SPACE_DELAY.toNanos()
        && (isSpaceLow() || alarms.needsSweep())) {
      timer.cancel();
      step();
    }
  }

  private boolean isSpaceLow() {
    return node.wasSpaceLowWithin(LOW_SPACE_LINGER);
  }

  private void step() {
    if (idleSince.isPresent()) {
      alarms.sweepBegins();
    }
    idleSince = OptionalLong.empty();
    if (!leadership.mayPropose() || replica.watermark().isRestoring()) {
      // Retry soon: expiring records and collections with pending work depend on the sweep.
      timer = node.world.after(MIN_PAUSE, this::step);
      return;
    }
    if (!prefetch.isReady(this::dryRun, this::step)) {
      return;
    }
    List<ArcStorage.StoredRecord> chunk = node.storage.scan(replica.range(), cursor, CHUNK_BYTES);
    sweep(chunk);
    isInFirstPass &= !chunk.isEmpty();
    cursor =
        chunk.isEmpty() ? Optional.empty() : Optional.of(ArcStorage.StoredRecord.lastKey(chunk));
    if (replica.isLeader()) {
      idleSince = chunk.isEmpty() ? OptionalLong.of(node.world.now()) : OptionalLong.empty();
      timer = node.world.after(chunk.isEmpty() ? pause() : BETWEEN_CHUNKS, this::step);
    }
  }

  private void dryRun(StorageReader reader) {
    Set<Id> collections = new LinkedHashSet<>();
    for (ArcStorage.StoredRecord item : reader.scan(replica.range(), cursor, CHUNK_BYTES)) {
      if (!StorageKeys.isReserved(item.key())) {
        continue;
      }
      if (item.key().equals(StorageKeys.ofLedger(item.id()))) {
        ledgerService.dryRun(reader, item.id(), 0, 0);
      } else if (StorageKeys.keyOnCollection(item.key()).isPresent()) {
        collections.add(item.id());
      }
    }
    collections.forEach(id -> collectionService.dryRun(reader, id, Optional.empty()));
  }

  private Duration pause() {
    Duration pause = node.config.tombstoneAge().dividedBy(ROUNDS_PER_AGE);
    if (pause.compareTo(MIN_PAUSE) < 0) {
      return MIN_PAUSE;
    }
    return pause.compareTo(MAX_PAUSE) < 0 ? pause : MAX_PAUSE;
  }

  private void sweep(List<ArcStorage.StoredRecord> chunk) {
    List<Entry.Tombstone> gone = new ArrayList<>();
    Set<Id> collections = new LinkedHashSet<>();
    long maxAge = node.config.tombstoneAge().toMillis();
    if (isSpaceLow()) {
      maxAge = Math.min(maxAge, LOW_SPACE_DELAY.toMillis());
    }
    for (ArcStorage.StoredRecord item : chunk) {
      Optional<Stored> stored = RecordChecksum.open(node.codec, item.record());
      if (stored.isEmpty()) {
        replica.damaged(item.id());
        return;
      }
      if (stored.get() instanceof StoredState state) {
        expiry.update(item.key(), state);
        alarms.update(item.key(), state);
        node.intents.note(item.key(), state);
        if (isOld(state, maxAge)) {
          gone.add(new Entry.Tombstone(item.key(), state.version(), state.index()));
        }
      } else if (stored.get() instanceof LedgerHead && leadership.mayPropose()) {
        ledgerService.trim(item.id());
      } else if (stored.get() instanceof Stored.CollectionItem) {
        if (BackupRows.isClock(item.key())) {
          collectionService.removeUnusedClock(item.id());
        } else {
          collections.add(item.id());
        }
      }
    }
    collections.forEach(collectionService::onItemsFound);
    if (!gone.isEmpty()) {
      Set<String> pendingKeys = pendingKeys();
      gone.removeIf(tombstone -> pendingKeys.contains(tombstone.key()));
    }
    if (!gone.isEmpty()) {
      replica.append(new Entry.Collect(replica.term(), gone));
    }
  }

  private boolean isOld(StoredState state, long maxAgeMillis) {
    long age = replica.clock.now() - state.time();
    return !state.isIndexed() && !state.isPinned() && age >= maxAgeMillis;
  }

  /** Returns the keys that unapplied entries will change. */
  private Set<String> pendingKeys() {
    Set<String> keys = new HashSet<>();
    for (Entry entry : replica.unapplied().toList()) {
      if (entry instanceof Entry.Put put) {
        keys.add(put.write().key());
      } else if (entry instanceof Entry.Expire expire) {
        keys.add(expire.key());
      } else if (entry instanceof Entry.RestoreRow restore) {
        keys.add(restore.key());
      } else if (entry instanceof Entry.Collect collect) {
        collect.tombstones().forEach(each -> keys.add(each.key()));
      }
    }
    return keys;
  }
}
