package io.kringle.replication.raft;

import io.kringle.replication.messages.stored.PastSplit;
import java.util.ArrayList;
import java.util.List;

/**
 * Remembers how a key range (arc) was split, to inform replicas that missed the split. They miss
 * its log entry through a snapshot or their removal: see {@link SkippedArc}.
 *
 * <p>Invariant: indexes ascend. Only the last {@value #MAX_SPLITS} are kept; a member that missed
 * more does not learn the oldest.
 */
public final class PastSplits {
  private static final int MAX_SPLITS = 64;

  private final List<PastSplit> known;

  PastSplits(List<PastSplit> known) {
    this.known = new ArrayList<>(known);
  }

  public List<PastSplit> all() {
    return List.copyOf(known);
  }

  void add(PastSplit split) {
    if (known.isEmpty() || known.getLast().index() < split.index()) {
      known.add(split);
      if (known.size() > MAX_SPLITS) {
        known.remove(0);
      }
    }
  }
}
