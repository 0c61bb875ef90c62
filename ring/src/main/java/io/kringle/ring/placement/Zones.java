package io.kringle.ring.placement;

import io.kringle.ring.RingView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the replicas of a key range (arc), in as many availability zones as possible. A zone is a
 * set of nodes that may fail together.
 *
 * <p>The candidates are the owner and then its neighbours, from alternating sides. The nearest
 * candidate of each zone comes first, then the second of each zone, and so on. If all candidates
 * are in one zone, or each is in its own, the result is therefore simply the nearest candidates.
 */
public final class Zones {
  /** The form of a node's name; safe in logs, terminals and URLs. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._=:-]{1,64}");

  private Zones() {}

  /** Returns whether a node may declare this zone. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** Returns whether zones affect the choice: the nodes have several, and some share one. */
  public static <T> boolean areMixed(List<T> nodes, Function<T, String> zoneOf) {
    long zones = nodes.stream().map(zoneOf).distinct().count();
    return zones > 1 && zones < nodes.size();
  }

  /** Counts the zones of a node and its leaves. */
  public static long countNear(RingView ring) {
    return Stream.concat(Stream.of(ring.self()), ring.leafSet().peers().stream())
        .map(ring::zoneOf)
        .distinct()
        .count();
  }

  /** Returns the clockwise distance of candidate {@code rank} from the owner: 0, 1, -1, 2, ... */
  public static int offset(int rank) {
    return rank % 2 == 1 ? (rank + 1) / 2 : -rank / 2;
  }

  /**
   * Returns the replicas of one node's arc, starting with that node.
   *
   * @param ring all nodes, in the order of their ids
   * @param owner the index of the node
   * @param count the number of replicas; fewer are returned only in a smaller ring
   * @param perSide the number of candidates on each side: half the size of a leaf set
   */
  public static <T> List<T> replicas(
      List<T> ring, int owner, int count, int perSide, Function<T, String> zoneOf) {
    List<T> candidates =
        IntStream.range(0, Math.min(ring.size(), Math.max(count, 2 * perSide + 1)))
            .mapToObj(rank -> ring.get(Math.floorMod(owner + offset(rank), ring.size())))
            .toList();
    return spread(candidates, count, zoneOf);
  }

  /** Returns the best {@code count} of the candidates, which are given nearest first. */
  public static <T> List<T> spread(List<T> candidates, int count, Function<T, String> zoneOf) {
    record Ranked<T>(T node, int inZone) {}
    Map<String, Integer> seen = new LinkedHashMap<>();
    List<Ranked<T>> ranked = new ArrayList<>();
    for (T node : candidates) {
      ranked.add(new Ranked<>(node, seen.merge(zoneOf.apply(node), 1, Integer::sum)));
    }
    ranked.sort(Comparator.comparingInt(Ranked::inZone));
    return ranked.stream().limit(count).map(Ranked::node).toList();
  }
}
