package io.kringle.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class DifferencesTest {
  private record Box(Object content) {}

  /** Has no {@code equals}. */
  static final class Link {
    int weight;
    transient int cache;
    Link next = this;

    Link(int weight, int cache) {
      this.weight = weight;
      this.cache = cache;
    }
  }

  private static void assertSame(Object value, Object copy) {
    assertThat(Differences.inState(new Box(value), new Box(copy))).isEmpty();
  }

  private static void assertDiffers(Object value, Object copy, String field) {
    assertThat(Differences.inState(new Box(value), new Box(copy))).containsExactly(field);
  }

  @Test
  void containersAreComparedByTheFieldsOfTheirElements() {
    List<Function<Link, Object>> containers =
        List.of(
            link -> link,
            Optional::of,
            link -> List.of(link),
            link -> new Link[] {link},
            link -> Map.of("key", link),
            link -> Map.entry("key", link),
            link -> Map.entry(link, "value"));

    for (Function<Link, Object> container : containers) {
      assertSame(container.apply(new Link(1, 0)), container.apply(new Link(1, 0)));
      assertDiffers(
          container.apply(new Link(1, 0)), container.apply(new Link(2, 0)), "Link.weight");
    }
  }

  @Test
  void aSetMatchesElementsWithoutEqualsInAnyOrder() {
    Set<Link> value = new LinkedHashSet<>(List.of(new Link(1, 0), new Link(2, 0)));

    assertSame(value, new LinkedHashSet<>(List.of(new Link(2, 0), new Link(1, 0))));
    Set<Link> twins = new LinkedHashSet<>(List.of(new Link(1, 0)));
    twins.add(new Link(1, 0));
    assertDiffers(value, twins, "Box.content");
  }

  @Test
  void aChangedShapeIsADifferenceOfTheEnclosingField() {
    assertDiffers("text", null, "Box.content");
    assertDiffers(List.of(1), List.of(1, 2), "Box.content");
    assertDiffers(List.of(1), Set.of(1), "Box.content");
    assertDiffers(Map.of(1, 1), Map.of(1, 1, 2, 2), "Box.content");
    assertDiffers(new Link(1, 0), new Box(1), "Box.content");
    assertDiffers(new String[0], new Object[0], "Box.content");
  }

  @Test
  void primitiveArraysAndOpaqueClassesAreComparedByContent() {
    assertSame(new int[] {1}, new int[] {1});
    assertDiffers(new int[] {1}, new int[] {2}, "Box.content");
    assertSame(new AtomicLong(1), new AtomicLong(1));
    assertDiffers(new AtomicLong(1), new AtomicLong(2), "Box.content");
    assertSame(new Object(), new Object());
  }

  @Test
  void aTransientFieldIsNotPartOfTheState() {
    assertSame(new Link(1, 5), new Link(1, 0));
  }
}
