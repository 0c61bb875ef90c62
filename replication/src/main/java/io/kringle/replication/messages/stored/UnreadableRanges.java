package io.kringle.replication.messages.stored;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.List;

/** The stored ranges of ids whose records a node lacks, because a table was corrupt there. */
public record UnreadableRanges(List<Range> ranges) implements Message {
  /** The metadata key of this table; no arc has this number. */
  public static final long META_KEY = -3;

  public UnreadableRanges {
    ranges = List.copyOf(ranges);
  }

  /** The stored form of an {@link Arc}. */
  public record Range(Id from, Id to) {}

  public static UnreadableRanges of(List<Arc> arcs) {
    return new UnreadableRanges(arcs.stream().map(arc -> new Range(arc.from(), arc.to())).toList());
  }

  public List<Arc> arcs() {
    return ranges.stream().map(range -> new Arc(range.from(), range.to())).toList();
  }
}
