package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResultTest {
  private static final Result<Integer> FAILED = Result.failed(Failure.Kind.REFUSED, "no");

  private final List<Object> outcomes = new ArrayList<>();

  @Test
  void aValueIsPassedToTheNextOperation() {
    Result.ok(1).map(n -> n + 1).then(n -> Result.ok(n * 3)).proceed(outcomes::add, outcomes::add);

    assertThat(outcomes).containsExactly(6);
  }

  @Test
  void aFailureSkipsTheRemainingOperations() {
    FAILED.map(n -> n + 1).then(n -> Result.ok(n * 3)).proceed(outcomes::add, outcomes::add);

    assertThat(outcomes).containsExactly(FAILED);
    assertThat(FAILED.isOk()).isFalse();
  }
}
