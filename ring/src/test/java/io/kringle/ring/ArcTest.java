package io.kringle.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/**
 * Arcs against sets of points on a small circle, and the arcs of a ring against the rule of the
 * closest.
 */
class ArcTest {
  static final int POINTS = 12;

  @Provide
  Arbitrary<Id> ids() {
    return Ids.anywhere();
  }

  @Provide
  Arbitrary<List<Id>> rings() {
    return Ids.anywhere().list().ofMinSize(1).ofMaxSize(12).uniqueElements();
  }

  @Property
  void everyIdIsInExactlyOneArcOwnedByClosestNode(
      @ForAll("rings") List<Id> ring, @ForAll("ids") Id key) {
    for (Id id : probesOf(ring, key)) {
      Id closest = ring.get(0);
      for (Id node : ring) {
        closest = id.isCloserTo(node, closest) ? node : closest;
      }
      List<Id> owners = new ArrayList<>();
      for (Id node : ring) {
        if (arcOf(node, ring).contains(id)) {
          owners.add(node);
        }
      }
      assertThat(owners).as("owners of %s", id).containsExactly(closest);
    }
  }

  /** The key, every node, and both sides of every border. */
  private static List<Id> probesOf(List<Id> ring, Id key) {
    List<Id> probes = new ArrayList<>(ring);
    probes.add(key);
    for (Id node : ring) {
      Id border = arcOf(node, ring).from();
      probes.add(border);
      probes.add(border.next());
      probes.add(border.minus(Ids.id(1)));
    }
    return probes;
  }

  private static Arc arcOf(Id node, List<Id> ring) {
    TreeSet<Id> sorted = new TreeSet<>(ring);
    Id successor = sorted.higher(node) == null ? sorted.first() : sorted.higher(node);
    Id predecessor = sorted.lower(node) == null ? sorted.last() : sorted.lower(node);
    return Arc.owned(predecessor, node, successor);
  }

  @Test
  void midpointBelongsToHigherNodeEvenAcrossWraparound() {
    assertThat(Arc.border(Ids.id(10), Ids.id(20))).isEqualTo(Ids.id(15));
    Id nearTheTop = Id.MAX.minus(Ids.id(4));
    assertThat(Arc.border(nearTheTop, Ids.id(5))).isEqualTo(Ids.id(1));
  }

  @Test
  void singleNodeOwnsWholeRing() {
    assertThat(Arc.owned(Ids.id(7), Ids.id(7), Ids.id(7)).isCircle()).isTrue();
  }

  /**
   * A small circle stretched over the large one: point i stands at i/12 of it, and an arc between
   * two points holds those of the twelve that the model holds.
   */
  private static Id point(int number) {
    return Ids.id(
        Ids.CIRCLE.multiply(BigInteger.valueOf(number)).divide(BigInteger.valueOf(POINTS)));
  }

  private static Arc arc(int from, int to) {
    return new Arc(point(from), point(to));
  }

  private static Set<Integer> model(int from, int to) {
    Set<Integer> points = new TreeSet<>();
    int at = from;
    do {
      points.add(at);
      at = (at + 1) % POINTS;
    } while (at != to);
    return points;
  }

  @Property(tries = 3000)
  void containsCoversAndOverlapsMatchSetSemantics(
      @ForAll @IntRange(max = POINTS - 1) int a,
      @ForAll @IntRange(max = POINTS - 1) int b,
      @ForAll @IntRange(max = POINTS - 1) int c,
      @ForAll @IntRange(max = POINTS - 1) int d) {
    Set<Integer> one = model(a, b);
    Set<Integer> other = model(c, d);
    assertThat(arc(a, b).contains(point(c))).isEqualTo(one.contains(c));
    Set<Integer> common = new TreeSet<>(one);
    common.retainAll(other);
    assertThat(arc(a, b).overlaps(arc(c, d))).isEqualTo(!common.isEmpty());
    // A circle that begins elsewhere has all points of this arc's circle, and is covered by it.
    assertThat(arc(a, b).covers(arc(c, d))).isEqualTo(one.containsAll(other));
  }

  @Property(tries = 3000)
  void withoutAndWithinMatchSetSemantics(
      @ForAll @IntRange(max = POINTS - 1) int a,
      @ForAll @IntRange(max = POINTS - 1) int b,
      @ForAll @IntRange(max = POINTS - 1) int c,
      @ForAll @IntRange(max = POINTS - 1) int d) {
    Set<Integer> outside = model(a, b);
    outside.removeAll(model(c, d));
    Set<Integer> inside = model(a, b);
    inside.retainAll(model(c, d));

    assertThat(pointsOf(arc(a, b).without(arc(c, d)))).containsExactlyInAnyOrderElementsOf(outside);
    assertThat(pointsOf(arc(a, b).within(arc(c, d)))).containsExactlyInAnyOrderElementsOf(inside);
  }

  private static List<Integer> pointsOf(List<Arc> arcs) {
    return arcs.stream()
        .flatMap(arc -> IntStream.range(0, POINTS).filter(i -> arc.contains(point(i))).boxed())
        .toList();
  }

  @Property
  void splitYieldsTwoDisjointArcsCoveringOriginal(
      @ForAll @IntRange(max = POINTS - 1) int a,
      @ForAll @IntRange(max = POINTS - 1) int b,
      @ForAll @IntRange(max = POINTS - 1) int at) {
    Arc whole = arc(a, b);
    assertThat(whole.canSplit(point(at))).isEqualTo(model(a, b).contains(at) && at != a);
    if (whole.canSplit(point(at))) {
      Arc before = arc(a, at);
      Arc onwards = arc(at, b);
      assertThat(before.overlaps(onwards)).isFalse();
      assertThat(whole.covers(before) && whole.covers(onwards)).isTrue();
      for (int i = 0; i < POINTS; i++) {
        assertThat(before.contains(point(i)) || onwards.contains(point(i)))
            .isEqualTo(whole.contains(point(i)));
      }
    }
  }

  /** The circle is cut at some points; others have some of the pieces. */
  @Property(tries = 3000)
  void firstOutsideReturnsFirstIdNotCoveredByOtherArcs(
      @ForAll @IntRange(max = POINTS - 1) int a,
      @ForAll @IntRange(max = POINTS - 1) int b,
      @ForAll @Size(min = 1) Set<@IntRange(max = POINTS - 1) Integer> cuts,
      @ForAll Set<@IntRange(max = POINTS - 1) Integer> had) {
    List<Integer> borders = new ArrayList<>(new TreeSet<>(cuts));
    List<Arc> others = new ArrayList<>();
    Set<Integer> covered = new TreeSet<>();
    for (int i = 0; i < borders.size(); i++) {
      if (had.contains(borders.get(i))) {
        int next = borders.get((i + 1) % borders.size());
        others.add(arc(borders.get(i), next));
        covered.addAll(model(borders.get(i), next));
      }
    }
    Optional<Id> first =
        IntStream.range(0, model(a, b).size())
            .map(step -> (a + step) % POINTS)
            .filter(point -> !covered.contains(point))
            .mapToObj(ArcTest::point)
            .findFirst();
    assertThat(arc(a, b).firstOutside(others)).isEqualTo(first);
  }
}
