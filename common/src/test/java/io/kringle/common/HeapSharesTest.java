package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeapSharesTest {
  @ParameterizedTest
  @ValueSource(longs = {256, 512, 4_096, 65_536})
  void allBudgetsTogetherFitIntoTheHeap(long mebibytes) {
    long heap = mebibytes << 20;

    assertThat(Arrays.stream(HeapShares.values()).mapToLong(share -> share.of(heap)).sum())
        .isBetween(heap / 2, heap);
  }
}
