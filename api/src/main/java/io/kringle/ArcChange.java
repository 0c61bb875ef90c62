package io.kringle;

import java.util.List;
import java.util.Optional;

/**
 * A change to the range of ids that a node owns, as passed to {@link KringleRing#listen}. A change
 * either gains or loses ids, in at most two ranges: one on each side of the node.
 *
 * @param arc the ids that the node owns after the change; empty while the node restarts after an
 *     internal failure
 * @param gained the ids that the node did not own before
 * @param lost the ids that the node no longer owns
 */
public record ArcChange(Optional<IdRange> arc, List<IdRange> gained, List<IdRange> lost) {

  /** Copies the lists. */
  public ArcChange {
    gained = List.copyOf(gained);
    lost = List.copyOf(lost);
  }

  /** Returns whether an id is in one of the gained ranges. */
  public boolean gains(String id) {
    return gained.stream().anyMatch(range -> range.contains(id));
  }

  /** Returns whether an id is in one of the lost ranges. */
  public boolean loses(String id) {
    return lost.stream().anyMatch(range -> range.contains(id));
  }
}
