package io.kringle.replication.raft;

import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import java.util.Optional;

/**
 * Lets a replica complete the split of its key range although the half that splits off has corrupt
 * records. The other members have applied the split, so none can supply the earlier records. The
 * replica therefore applies its log up to the split, and starts the half without a log, to receive
 * a snapshot like a {@link SkippedArc}.
 *
 * @param split log index of the split
 * @param arc range of the half
 */
public record DamagedSplitHalf(long split, Arc arc) {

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
}
