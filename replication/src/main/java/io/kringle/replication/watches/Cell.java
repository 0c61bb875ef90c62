package io.kringle.replication.watches;

import io.kringle.common.Ranges;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A part of the ring for which one node gathers and relays the notices of changed keys, one of
 * 4<sup>depth</sup> equal ones. The owner of its {@link #centre} acts for it, so the tree needs no
 * election and no repair.
 */
public record Cell(int depth, int number) implements Message {
  /** Deep enough for millions of nodes. */
  public static final int MAX_DEPTH = 12;

  /** A cell of this depth is no part of the tree, but a {@linkplain Hubs hub}. */
  static final int HUB_DEPTH = MAX_DEPTH + 1;

  public static final Cell ROOT = new Cell(0, 0);

  private static final int BITS = 2;

  public Cell {
    Ranges.within("a depth", depth, 0, HUB_DEPTH);
    Ranges.notNegative("a cell", number);
  }

  /** Returns the cell of this depth that contains an id. */
  public static Cell of(Id id, int depth) {
    return new Cell(depth, depth == 0 ? 0 : id.bits(0, BITS * depth));
  }

  boolean isHub() {
    return depth == HUB_DEPTH;
  }

  public Arc arc() {
    return new Arc(halves(2L * number), halves(2L * number + 2));
  }

  public Id centre() {
    return halves(2L * number + 1);
  }

  /** Returns the id at this many half cells from zero, modulo the circle. */
  private Id halves(long count) {
    return Id.fromWords(count << (Long.SIZE - 1 - BITS * depth), 0, 0);
  }

  /** Returns the parent; empty for the root. */
  public Optional<Cell> parent() {
    return depth == 0 ? Optional.empty() : Optional.of(of(centre(), depth - 1));
  }

  /** Returns the children of a cell above {@link #MAX_DEPTH}. */
  public List<Cell> children() {
    int first = of(arc().from(), depth + 1).number();
    return IntStream.range(0, 1 << BITS).mapToObj(i -> new Cell(depth + 1, first + i)).toList();
  }
}
