package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DescriptorSharesTest {
  @ParameterizedTest
  @ValueSource(ints = {1_024, 1_025, 4_096, 10_240, 65_536, Integer.MAX_VALUE})
  void allBudgetsTogetherFitIntoTheLimit(int limit) {
    long sum =
        Arrays.stream(DescriptorShares.values())
            .mapToLong(share -> (long) share.of(limit) * share.descriptorsEach())
            .sum();

    assertThat(sum + DescriptorShares.RESERVED).isLessThanOrEqualTo(limit);
  }

  @ParameterizedTest
  @EnumSource
  void theAdvisedLimitIsTheLowestThatSuffices(DescriptorShares share) {
    int advised = (int) share.limitFor(1_000);

    assertThat(share.of(advised)).isEqualTo(1_000);
    assertThat(share.of(advised - 1)).isEqualTo(999);
    assertThat(share.limitFor(1)).isEqualTo(DescriptorShares.MIN_LIMIT);
  }
}
