package io.kringle.replication.internal.consensus;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.Configuration;
import io.kringle.replication.messages.Entry;
import io.kringle.replication.messages.RecordChecksum;
import io.kringle.ring.Arc;
import java.util.List;
import java.util.Optional;

/**
 * The half that a committed split will take from this replica's arc, if records in it are damaged.
 * The other members have applied the split, so that none has these records any more as of before.
 * This replica gives up what it has of the half: it applies its log up to the split without it, and
 * begins the half without records, to be filled by the other members like a {@link SkippedArc}.
 *
 * @param split index of the entry
 * @param arc of the half
 */
public record DamagedSplitHalf(long split, Arc arc) {
  private static final int CHUNK_BYTES = 256 * 1024;

  /** The half that some of a damaged part will be in; empty if none will, as far as is known. */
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

  /** Whether an entry before the split is about something in the half. */
  boolean has(Entry entry) {
    return entry.targetId().filter(arc::contains).isPresent();
  }

  /**
   * Something that stays, and that the log up to the split cannot be applied to, for it is damaged
   * as well. Where nothing is, all that comes before the split is applied at once, so that this
   * replica never stands between.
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
      if (!chunk.stream().allMatch(each -> RecordChecksum.isIntact(each.record()))) {
        return true;
      }
      ArcStorage.StoredRecord last = chunk.get(chunk.size() - 1);
      after = Optional.of(new ArcStorage.RecordKey(last.id(), last.key()));
      chunk = storage.scan(position, after, CHUNK_BYTES);
    }
    return false;
  }
}
