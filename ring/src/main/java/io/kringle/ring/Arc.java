package io.kringle.ring;

import java.util.List;
import java.util.Optional;

/**
 * A contiguous range of ids on the ring. It runs clockwise, starts at {@code from} (inclusive) and
 * ends before {@code to}. An arc may wrap past the highest id, and is never empty: if both ends are
 * equal, it is the whole circle.
 */
public record Arc(Id from, Id to) {

  public static final Arc CIRCLE = new Arc(Id.ZERO, Id.ZERO);

  /**
   * Returns the arc that a node owns: the ids closer to it than to its neighbours. A tie goes to
   * the higher id. A node without neighbours passes itself for both, and owns the circle.
   */
  public static Arc owned(Id predecessor, Id self, Id successor) {
    return predecessor.equals(self)
        ? CIRCLE
        : new Arc(border(predecessor, self), border(self, successor));
  }

  /**
   * Returns the first id that belongs to {@code right}, clockwise from its neighbour {@code left}.
   */
  public static Id border(Id left, Id right) {
    Id gap = right.minus(left);
    Id half = gap.half();
    boolean odd = (gap.low() & 1) != 0;
    boolean tieGoesRight = !odd && right.compareTo(left) > 0;
    Id middle = left.plus(half);
    return tieGoesRight ? middle : middle.next();
  }

  public boolean contains(Id id) {
    return id.isBetween(from, to);
  }

  public boolean isCircle() {
    return from.equals(to);
  }

  public boolean overlaps(Arc other) {
    return contains(other.from) || other.contains(from);
  }

  public boolean covers(Arc other) {
    if (isCircle()) {
      return true;
    }
    return !other.isCircle()
        && contains(other.from)
        && other.to.minus(from).compareTo(to.minus(from)) <= 0
        && (other.to.equals(to) || other.from.minus(from).compareTo(other.to.minus(from)) < 0);
  }

  /**
   * Returns the first id of this arc, clockwise, that lies in none of the other arcs.
   *
   * @param others arcs that do not overlap each other
   */
  public Optional<Id> firstOutside(List<Arc> others) {
    Id id = from;
    // One of the arcs may contain both ends of this arc.
    for (int i = 0; i <= others.size(); i++) {
      Arc rest = new Arc(id, to);
      Optional<Arc> next = others.stream().filter(arc -> arc.contains(rest.from())).findFirst();
      if (next.isEmpty()) {
        return Optional.of(id);
      }
      if (next.get().covers(rest)) {
        return Optional.empty();
      }
      id = next.get().to();
    }
    return Optional.of(id);
  }

  /** Returns the parts of this arc that lie outside another: none, one or two. */
  public List<Arc> without(Arc other) {
    if (other.covers(this)) {
      return List.of();
    }
    if (!overlaps(other)) {
      return List.of(this);
    }
    if (other.contains(from)) {
      return List.of(new Arc(other.to, canSplit(other.from) ? other.from : to));
    }
    Arc before = new Arc(from, other.from);
    return canSplit(other.to) ? List.of(before, new Arc(other.to, to)) : List.of(before);
  }

  /** Returns the parts of this arc that lie inside another: none, one or two. */
  public List<Arc> within(Arc other) {
    return other.isCircle() ? List.of(this) : without(new Arc(other.to, other.from));
  }

  /** Whether cutting at {@code at} leaves two arcs. */
  public boolean canSplit(Id at) {
    return contains(at) && !at.equals(from);
  }

  @Override
  public String toString() {
    return "[" + from.brief() + "…" + to.brief() + ")";
  }
}
