package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Arc;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Merging hints and prefixes loses precision, but no key. */
final class HintsTest {
  private static final List<String> LETTERS = List.of("a", "b", "😀", "😁", "x".repeat(70));

  private final SplittableRandom random = new SplittableRandom(1);

  private List<String> keys() {
    return Stream.generate(this::key).limit(1 + random.nextInt(40)).toList();
  }

  private String key() {
    StringBuilder key = new StringBuilder();
    random.ints(1 + random.nextInt(4), 0, LETTERS.size()).forEach(i -> key.append(LETTERS.get(i)));
    return key.toString();
  }

  @Test
  void mergedHintsIncludeTheLatestChangeOfEachKey() {
    for (int max = 1; max < 50; max++) {
      List<String> keys = keys();
      List<Hint> hints = new ArrayList<>();
      keys.forEach(key -> hints.add(Hints.of(key, Arc.CIRCLE, hints.size())));
      List<Hint> merged = Hints.merged(hints, Arc.CIRCLE, max);
      assertThat(merged).hasSizeLessThanOrEqualTo(max);
      for (String key : keys) {
        int index = keys.lastIndexOf(key);
        assertThat(merged)
            .anyMatch(hint -> hint.mayBe(key) && hint.first() <= index && index <= hint.last());
      }
    }
  }

  @Test
  void aCoarsenedInterestWantsTheHintsOfAllItsKeys() {
    for (int max = 1; max < 50; max++) {
      List<String> keys = keys();
      Interest few = new Interest(keys).coarsened(max);
      assertThat(few.prefixes()).hasSizeLessThanOrEqualTo(max);
      assertThat(keys).allMatch(key -> few.wants(Hints.of(key + "z", Arc.CIRCLE, 1)));
    }
  }

  @Test
  void mergingKeepsDistantKeysApart() {
    List<Hint> hints =
        Stream.of("orders/1", "orders/2", "users/1", "users/2")
            .map(key -> Hints.of(key, Arc.CIRCLE, 1))
            .toList();
    assertThat(Hints.merged(hints, Arc.CIRCLE, 2))
        .map(Hint::text)
        .containsExactly("orders/", "users/");
  }
}
