package io.kringle.replication.raft;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.ring.Arc;
import java.util.List;
import java.util.Optional;

/**
 * Lets a replica complete the split of its key range although the half that splits off has corrupt
 * records. The other members have applied the split, so none can supply the earlier records. The
 * replica therefore applies its log up to the split without the half, and starts the half empty, to
 * receive a snapshot like a {@link SkippedArc}.
 *
 * @param split log index of the split
 * @param arc range of the half
 */
public record DamagedSplitHalf(long split, Arc arc) {
  private static final int CHUNK_BYTES = 256 * 1024;

  /** Returns the half that will contain part of a damaged range, if such a split is known. */
  public static Optional<DamagedSplitHalf> of(Replica replica, Arc damaged) {
    if (replica.configuration().arc().covers(damaged)) {
      return Optional.empty();
    }
    Configuration configuration = replica.configurations.applied();
    for (long index = replica.applied() + 1; index <= replica.commit(); index++) {
      Entry entry = replica.log.entry(index);
      if (entry instanceof Entry.Split split) {
        Arc half = configuration.splitOff(split.at()).arc();
        if (half.overlaps(damaged)) {
          return Optional.of(new DamagedSplitHalf(index, half));
        }
      }
      configuration = configuration.after(entry);
    }
    return Optional.empty();
  }

  /** Whether an entry before the split changes something in the half. */
  boolean has(Entry entry) {
    return entry.targetId().filter(arc::contains).isPresent();
  }

  /**
   * Returns a damaged id outside the half that the log before the split needs. If there is none,
   * all entries up to the split are applied in one step, so the replica never stops in between.
   */
  public Optional<Arc> damageInRemainder(Replica replica) {
    for (long index = replica.applied() + 1; index < split; index++) {
      Optional<Arc> damaged =
          replica
              .log
              .entry(index)
              .targetId()
              .filter(id -> !arc.contains(id))
              .map(id -> new Arc(id, id.next()))
              .filter(position -> isDamaged(replica.node.storage, position));
      if (damaged.isPresent()) {
        return damaged;
      }
    }
    return Optional.empty();
  }

  private static boolean isDamaged(ArcStorage storage, Arc position) {
    Optional<ArcStorage.RecordKey> after = Optional.empty();
    List<ArcStorage.StoredRecord> chunk = storage.scan(position, after, CHUNK_BYTES);
    while (!chunk.isEmpty()) {
      if (RecordChecksum.firstCorrupt(chunk).isPresent()) {
        return true;
      }
      after = Optional.of(ArcStorage.StoredRecord.lastKey(chunk));
      chunk = storage.scan(position, after, CHUNK_BYTES);
    }
    return false;
  }
}
