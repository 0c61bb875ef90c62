package io.kringle.replication.internal.consensus;

import io.kringle.replication.messages.PastSplit;
import java.util.ArrayList;
import java.util.List;

/**
 * The splits of an arc, to be told to members that a snapshot or their removal takes past them: see
 * {@link SkippedArc}.
 *
 * <p>Invariant: indexes ascend; at most {@value #MAX_SPLITS} are known, and a member that was away
 * for more than that stays without the oldest.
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

  /** A split has been applied, or heard of. */
  void add(PastSplit split) {
    if (known.isEmpty() || known.get(known.size() - 1).index() < split.index()) {
      known.add(split);
      if (known.size() > MAX_SPLITS) {
        known.remove(0);
      }
    }
  }
}
