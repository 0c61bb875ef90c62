package io.kringle.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuggestionsTest {
  @ParameterizedTest
  @CsvSource({
    "get, get, 0",
    "gte, get, 1",
    "'', get, 3",
    "gt, get, 1",
    "gets, get, 1",
    "got, get, 1",
    "teg, get, 2",
    "ca, abc, 3"
  })
  void singleTypoHasEditDistanceOne(String typed, String meant, int slips) {
    assertThat(Suggestions.distance(typed, meant)).isEqualTo(slips);
    assertThat(Suggestions.distance(meant, typed)).isEqualTo(slips);
    assertThat(Suggestions.to(typed, List.of(meant)).isPresent()).isEqualTo(slips <= 1);
  }
}
