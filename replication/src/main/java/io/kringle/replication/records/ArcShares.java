package io.kringle.replication.records;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;

/** Computes which part of a page of a listing one key range (arc) answers. */
public final class ArcShares {
  private ArcShares() {}

  /** Returns the ids of an arc from {@code id} on, up to {@code to} and without wrapping around. */
  public static Arc part(Arc arc, Id id, Id to) {
    boolean wraps = arc.isCircle() || arc.to().compareTo(id) <= 0;
    Arc rest = new Arc(id, wraps ? Id.ZERO : arc.to());
    return rest.canSplit(to) ? new Arc(id, to) : rest;
  }

  /**
   * Returns how many of the page's keys these ids rarely exceed: ids are hashes, so that number is
   * binomial, and this is its mean plus at least two standard deviations.
   */
  public static int of(Arc ids, int limit) {
    double mean =
        limit * (ids.isCircle() ? 1 : (ids.to().minus(ids.from()).high() >>> 1) * 0x1p-63);
    return Math.min(limit, 1 + (int) (mean + 2 * Math.sqrt(mean)));
  }
}
