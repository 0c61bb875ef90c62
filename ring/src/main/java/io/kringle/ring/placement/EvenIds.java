package io.kringle.ring.placement;

import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses node ids that divide the ring evenly, and computes the share that each node leads.
 *
 * <p>An assigned id is a position in the top 32 bits, followed by the low 128 bits of the id that
 * derives from the node's key. So no two nodes get the same id, and a key can still prove its id.
 */
public final class EvenIds {
  private static final long POSITION_MASK = 0xffffffffL << Integer.SIZE;

  /** Gaps of at least this part of the largest count as equally large. */
  private static final double NEARLY = 0.9;

  /** The maximum deviation from the middle of a gap, which makes short ids look distinct. */
  private static final double JITTER = 0.0005;

  private EvenIds() {}

  /** Returns the id at the top 32 bits of {@code position} that the key of {@code keyId} proves. */
  public static Id at(Id position, Id keyId) {
    long high = position.high() & POSITION_MASK | keyId.high() & ~POSITION_MASK;
    return Id.fromWords(high, keyId.middle(), keyId.low());
  }

  /** Returns the id at a fraction of the circle, which may be outside 0 to 1. */
  public static Id at(double fraction, Id keyId) {
    return at(Id.fromWords(Math.round(fraction * 0x1p32) << Integer.SIZE, 0, 0), keyId);
  }

  /** Whether two ids differ at most in their position. */
  public static boolean haveSameKey(Id one, Id other) {
    return at(one, other).equals(one);
  }

  /**
   * Whether two ids belong to one node. Unlike {@link #haveSameKey}, it tells apart ids that were
   * chosen by hand, and end in zeros.
   */
  public static boolean areOneNode(Id one, Id other) {
    return one.equals(other)
        || (one.middle() == other.middle() && one.middle() != 0 && haveSameKey(one, other));
  }

  /** Returns the share of all keys, 0 to 1, that each node leads, for distinct ascending ids. */
  public static double[] ledShares(List<Id> sorted) {
    double[] gaps = gaps(sorted);
    return IntStream.range(0, gaps.length)
        .mapToDouble(i -> (gap(gaps, i - 1) + gaps[i]) / 2)
        .toArray();
  }

  /** Returns the id of the founder with a rank from 0 to {@code founders - 1}. */
  public static Id founder(int rank, int founders, Id keyId) {
    // The last digits of the short id tell a founder from its replacement.
    return at((rank + 0.5) / founders + keyId.low() * 0x1p-52, keyId);
  }

  /** Whether an id is about as far from all taken ids as in an even ring of {@code nodes}. */
  public static boolean isFree(Id id, Collection<Id> taken, int nodes) {
    double minimum = NEARLY / Math.max(nodes, taken.size() + 1);
    return taken.stream().allMatch(other -> other.distanceTo(id).fraction() >= minimum);
  }

  /** Returns the id for a new node, near the middle of the largest gap between {@code taken}. */
  public static Id next(Collection<Id> taken, Id keyId) {
    return next(taken, List.of(), Arc.CIRCLE, keyId);
  }

  /**
   * Returns the id for a new node, near the middle of the largest gap between {@code taken}.
   *
   * <p>Among equal gaps it prefers one between two other large gaps, and then, in a ring with
   * zones, the furthest from the node's zone. Next it splits the longest run of large gaps near its
   * middle, which lowers the largest stored share. It leaves an odd number of gaps beside the
   * split, so that splitting every second gap relieves every node.
   *
   * @param sameZone the taken ids in the zone of the new node
   * @param sector where the gap must begin; if none does, the result is {@code keyId}
   */
  public static Id next(Collection<Id> taken, Collection<Id> sameZone, Arc sector, Id keyId) {
    List<Id> sorted = taken.stream().distinct().sorted().toList();
    double[] gaps = gaps(sorted);
    for (int i = 0; i < gaps.length; i++) {
      gaps[i] = sector.contains(sorted.get(i)) ? gaps[i] : 0;
    }
    double large = NEARLY * Arrays.stream(gaps).max().orElse(0);
    boolean isMixed = sameZone.size() < sorted.size();
    double part = 0.5 + JITTER * keyId.low() / Integer.MAX_VALUE;
    return IntStream.range(0, gaps.length)
        .filter(i -> large > 0 && gaps[i] >= large)
        .mapToObj(i ->
            new Candidate(
                at(sorted.get(i).fraction() + part * gaps[i], keyId),
                run(gaps, i, -1, large),
                run(gaps, i, 1, large),
                gap(gaps, i - 1) + gaps[i] + gap(gaps, i + 1)))
        .max(
            Comparator.comparingInt(
                    (Candidate each) -> Math.min(each.before, 1) + Math.min(each.after, 1))
                .thenComparingDouble(each -> isMixed ? distance(each.id, sameZone) : 0)
                .thenComparingInt(each -> each.before + each.after)
                .thenComparing(each -> each.before % 2 == 1 || each.after % 2 == 1)
                .thenComparingInt(each -> Math.min(each.before, each.after))
                .thenComparingDouble(Candidate::span))
        .map(Candidate::id)
        .orElse(keyId);
  }

  /** A large gap, with the numbers of large gaps beside it, and its size with both neighbours. */
  private record Candidate(Id id, int before, int after, double span) {}

  private static int run(double[] gaps, int from, int direction, double large) {
    int count = 0;
    while (count < gaps.length && gap(gaps, from + (count + 1) * direction) >= large) {
      count++;
    }
    return count;
  }

  private static double distance(Id id, Collection<Id> others) {
    return others.stream().mapToDouble(other -> other.distanceTo(id).fraction()).min().orElse(0);
  }

  /** Returns the distance from each id to the next, as a fraction of the circle. */
  private static double[] gaps(List<Id> sorted) {
    int count = sorted.size();
    return IntStream.range(0, count)
        .mapToDouble(
            i -> count == 1 ? 1 : sorted.get((i + 1) % count).minus(sorted.get(i)).fraction())
        .toArray();
  }

  private static double gap(double[] gaps, int index) {
    return gaps[Math.floorMod(index, gaps.length)];
  }
}
