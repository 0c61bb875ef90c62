package io.kringle.replication.messages.stored;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A marker that shuts out the former replicas of a key range (arc) after a forced recovery. They
 * may return, even as a majority, and give the arc up as soon as they learn of the fence. They set
 * their data aside unless the fence's log includes it. Arcs that are split off inherit the fence.
 *
 * <p>A generation has three parts: the number of recoveries (11 bits); a random number drawn at the
 * last recovery (20 bits), which decides between two independent recoveries; and the changes since
 * then (32 bits). The first two are the lineage, and the higher lineage wins. Its terms and log
 * indexes start at its first generation, far above all earlier ones.
 *
 * @param arc the arc's number at the recovery, when it covered {@code from} to {@code to}
 * @param generation the first generation of the lineage
 * @param former at most {@value #MAX_FORMER} former members
 * @param emptied the generation with which the range was last declared empty; 0: never
 * @param origin the generation from which the arc has resumed by itself; 0 if an operator decided
 * @param lastIndex the end of the log from which it has continued
 * @param terms the last {@value #MAX_TERMS} terms of that log, oldest first; none if the arc has
 *     continued from incomplete records
 */
public record RecoveryFence(
    long arc,
    Id from,
    Id to,
    long generation,
    List<Peer> former,
    long emptied,
    long origin,
    long lastIndex,
    List<TermStart> terms) {
  private static final int CHANGE_BITS = 32;
  private static final int DRAWN_BITS = 20;

  /** The maximum number of recoveries in a generation. */
  public static final long MAX_RECOVERIES = (1L << (Long.SIZE - 1 - CHANGE_BITS - DRAWN_BITS)) - 1;

  /** Further former members are not notified, only answered. */
  private static final int MAX_FORMER = 16;

  /** Every configuration of the lineage carries them. */
  private static final int MAX_TERMS = 4;

  public RecoveryFence {
    former = List.copyOf(former);
    terms = List.copyOf(terms);
  }

  /** Creates the fence of an operator's recovery, above the highest known generation. */
  public static RecoveryFence by(
      long arc, Configuration before, long highest, RandomGenerator random) {
    long generation = firstGeneration(1L + recoveries(highest), random);
    List<Peer> former = new ArrayList<>(before.members());
    before.fence().ifPresent(earlier -> former.addAll(earlier.former()));
    return new RecoveryFence(
        arc,
        before.from(),
        before.to(),
        generation,
        former.stream().distinct().limit(MAX_FORMER).toList(),
        before.fence().map(RecoveryFence::emptied).orElse(0L),
        0,
        0,
        List.of());
  }

  /** Returns this fence with the log whose writes the lineage has kept. */
  public RecoveryFence after(long last, List<TermStart> starts) {
    List<TermStart> latest = starts.subList(Math.max(0, starts.size() - MAX_TERMS), starts.size());
    return new RecoveryFence(arc, from, to, generation, former, emptied, origin, last, latest);
  }

  /** Returns this fence as that of an {@link Entry.Resume}, which ends a log of this generation. */
  public RecoveryFence resuming(long ofLog, long last, List<TermStart> starts) {
    return new RecoveryFence(arc, from, to, generation, former, emptied, ofLog, 0, List.of())
        .after(last, starts);
  }

  /** Creates the fence of a range that is declared empty, whose former members are unknown. */
  public static RecoveryFence ofEmpty(long arc, Arc range, int recoveries, RandomGenerator random) {
    long generation = firstGeneration(recoveries, random);
    return new RecoveryFence(
        arc, range.from(), range.to(), generation, List.of(), generation, 0, 0, List.of());
  }

  private static long firstGeneration(long recoveries, RandomGenerator random) {
    return (recoveries << DRAWN_BITS | random.nextInt(1 << DRAWN_BITS)) << CHANGE_BITS;
  }

  /** Returns the number of recoveries before a generation. */
  public static int recoveries(long generation) {
    return (int) (generation >>> (CHANGE_BITS + DRAWN_BITS));
  }

  /** Returns the lineage of a generation; 0 before any recovery. */
  public static long lineage(long generation) {
    return generation >>> CHANGE_BITS;
  }

  /** Whether two generations or terms date from the same recovery. */
  public static boolean isSameLineage(long one, long other) {
    return lineage(one) == lineage(other);
  }

  /** Whether the next generation or term is still in the same lineage. */
  public static boolean hasNext(long number) {
    return isSameLineage(number + 1, number);
  }

  /** Caps a term at the end of a generation's lineage. */
  public static long termWithin(long generation, long term) {
    return Math.min(term, lastOfLineage(generation));
  }

  /** Returns the highest generation or term of the same lineage. */
  public static long lastOfLineage(long generation) {
    return ((lineage(generation) + 1) << CHANGE_BITS) - 1;
  }

  /** Whether an arc of this generation can be recovered once more. */
  public static boolean mayFollow(long generation) {
    return recoveries(generation) < MAX_RECOVERIES;
  }

  public Arc range() {
    return new Arc(from, to);
  }

  /** Whether this fence supersedes a replica of that generation. */
  public boolean isAbove(long other) {
    return lineage(generation) > lineage(other);
  }

  /**
   * Whether this fence stems from old copies of disks, whose group has since gained other voters.
   * Those have the data, so the fence must not remove their replicas.
   */
  public boolean isOutdatedBy(Configuration committed) {
    return origin != 0
        && committed.generation() > origin
        && !committed.voters().stream().allMatch(voter -> Configuration.contains(former, voter));
  }

  /** Whether the range was declared empty without the data of a replica of that generation. */
  public boolean hasEmptied(long other) {
    return lineage(emptied) > lineage(other);
  }

  /** Whether the log from which the lineage has continued is known to include this entry. */
  public boolean includes(AppliedEntries.Position entry) {
    return entry.arc() == arc
        && entry.index() <= lastIndex
        && TermStart.termAt(entry.index(), terms).equals(Optional.of(entry.term()));
  }
}
