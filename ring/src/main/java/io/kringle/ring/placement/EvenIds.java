package io.kringle.ring.placement;

import io.kringle.ring.Id;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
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

  /** Returns the share of all keys, 0 to 1, that each node leads, for distinct ascending ids. */
  public static double[] ledShares(List<Id> sorted) {
    double[] gaps = gaps(sorted);
    return IntStream.range(0, gaps.length)
        .mapToDouble(i -> (gap(gaps, i - 1) + gaps[i]) / 2)
        .toArray();
  }

  /** Returns the id for a new node, near the middle of the largest gap between {@code taken}. */
  public static Id next(Collection<Id> taken, Id keyId) {
    return next(taken.stream().distinct().sorted().toList(), keyId, gap -> true);
  }

  /**
   * Returns the id for a new node, near the middle of the largest gap.
   *
   * @param sorted the taken ids, distinct and ascending; if empty, the result is {@code keyId}
   * @param preferred breaks ties; tests the gap that follows the id with the given index
   */
  public static Id next(List<Id> sorted, Id keyId, IntPredicate preferred) {
    if (sorted.isEmpty()) {
      return keyId;
    }
    double[] gaps = gaps(sorted);
    int best = bestGap(gaps, preferred);
    double jitter = JITTER * keyId.low() / Integer.MAX_VALUE;
    return at(sorted.get(best).fraction() + gaps[best] * (0.5 + jitter), keyId);
  }

  private static int bestGap(double[] gaps, IntPredicate preferred) {
    double large = NEARLY * Arrays.stream(gaps).max().orElseThrow();
    return IntStream.range(0, gaps.length)
        .filter(i -> gaps[i] >= large)
        .boxed()
        .max(
            Comparator.<Integer>comparingDouble(i -> gap(gaps, i - 1) + gap(gaps, i + 1))
                .thenComparing(preferred::test))
        .orElseThrow();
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
