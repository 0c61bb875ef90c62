package io.kringle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds the ranges that overlapping reports of arcs leave uncovered. */
final class GapsTest {
  private static IdRange range(String digits) {
    return new IdRange(digits.charAt(0) + "0".repeat(39), digits.charAt(1) + "0".repeat(39));
  }

  private static List<IdRange> outside(String... ranges) {
    return IdRange.outside(Stream.of(ranges).map(GapsTest::range).toList());
  }

  @Test
  void arcsThatOverlapDuringASplitOrMergeLeaveNoGap() {
    assertThat(outside("19", "15", "37", "91")).isEmpty();
    assertThat(outside("44", "12")).isEmpty();
  }

  @Test
  void aGapReachesToTheNextArcEvenAcrossZero() {
    assertThat(outside("24", "35", "8c")).containsExactly(range("58"), range("c2"));
    assertThat(outside("e2")).containsExactly(range("2e"));
  }

  @Test
  void withoutArcsTheWholeRingIsAGap() {
    assertThat(outside()).singleElement().matches(IdRange::isWholeRing);
  }
}
