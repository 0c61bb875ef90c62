package io.kringle.replication.backup;

import io.kringle.ring.Arc;
import io.kringle.ring.Message;
import java.util.Optional;

/**
 * Describes a replica that reappeared after its key range had continued without its data.
 *
 * @param header the times and epochs of its pages, without rows
 * @param pages the number of pages so far
 * @param last the key of the last row that was moved into a page
 * @param isComplete whether all rows have been moved
 * @param hasGaps whether rows are missing, after damage to the disk or an unfinished copy
 * @param divergedIn the replica's generation if the other replicas have lost entries that it had
 *     committed; otherwise 0
 */
public record SetAsideReplica(
    Arc range,
    BackupMessage.Content header,
    long pages,
    Optional<String> last,
    boolean isComplete,
    boolean hasGaps,
    long divergedIn)
    implements Message {

  /** Returns this description after the loss of rows. */
  public SetAsideReplica withGaps() {
    return new SetAsideReplica(range, header, pages, last, isComplete, true, divergedIn);
  }
}
