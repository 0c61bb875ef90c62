package io.kringle.replication.messages;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The claim of a recovered arc over its former members. They may come back, even as a majority, and
 * give the arc up as soon as they hear of the claim. Every arc that is split off inherits it.
 *
 * <p>A generation has three parts: how often there was a recovery, 11 bits; a number drawn at the
 * last one, 20 bits, so that of two that did not know of each other one wins; and the changes since
 * then, 32 bits. The first two are the lineage. Of two lineages the higher one is right. Terms and
 * indexes of its log begin at its first generation, far above all that were before.
 *
 * @param arc its number when it was recovered
 * @param from first id of the arc then
 * @param to first id after it
 * @param generation the first one of the lineage
 * @param former the members of before, at most {@value #MAX_FORMER}
 */
public record RecoveryFence(long arc, Id from, Id to, long generation, List<Peer> former) {
  private static final int CHANGE_BITS = 32;
  private static final int DRAWN_BITS = 20;
  private static final long MAX_RECOVERIES = (1L << (Long.SIZE - 1 - CHANGE_BITS - DRAWN_BITS)) - 1;

  /** Further members of before are not told, but only answered. */
  private static final int MAX_FORMER = 16;

  public RecoveryFence {
    former = List.copyOf(former);
  }

  /** The claim of a replica that goes on from this configuration alone. */
  static RecoveryFence by(long arc, Configuration before, RandomGenerator random) {
    long recoveries = 1 + (before.generation() >>> (CHANGE_BITS + DRAWN_BITS));
    long lineage = recoveries << DRAWN_BITS | random.nextInt(1 << DRAWN_BITS);
    List<Peer> former = new ArrayList<>(before.members());
    before.fence().ifPresent(earlier -> former.addAll(earlier.former()));
    return new RecoveryFence(
        arc,
        before.from(),
        before.to(),
        lineage << CHANGE_BITS,
        former.stream().distinct().limit(MAX_FORMER).toList());
  }

  /** Which recovery a generation comes after; 0: none. */
  public static long lineage(long generation) {
    return generation >>> CHANGE_BITS;
  }

  /** Whether one more change, or election, leaves its number in its lineage. */
  public static boolean hasNext(long number) {
    return lineage(number + 1) == lineage(number);
  }

  /** A term as high as this one, as far as the lineage of a generation has any. */
  public static long termWithin(long generation, long term) {
    return Math.min(term, lastOfLineage(generation));
  }

  /** The highest generation, or term, of the same lineage. */
  static long lastOfLineage(long generation) {
    return ((lineage(generation) + 1) << CHANGE_BITS) - 1;
  }

  /** Whether an arc of this generation can be recovered once more. */
  public static boolean mayFollow(long generation) {
    return generation >>> (CHANGE_BITS + DRAWN_BITS) < MAX_RECOVERIES;
  }

  public Arc range() {
    return new Arc(from, to);
  }

  /** Whether it goes over a replica of this generation. */
  public boolean isAbove(long other) {
    return lineage(generation) > lineage(other);
  }
}
