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

  @Test
  void allHasEveryValueOrTheFirstFailure() {
    Failure first = Failure.of(Failure.Kind.TIMEOUT, "first");

    assertThat(Result.all(List.of(Result.ok(1), Result.ok(2)))).isEqualTo(Result.ok(List.of(1, 2)));
    assertThat(
            Result.all(
                List.of(
                    Result.ok(1),
                    Result.failed(first),
                    Result.failed(Failure.Kind.CLOSED, "second"))))
        .isEqualTo(Result.failed(first));
  }

  @Test
  void onlyAMissingPermissionIsADenial() {
    Failure denied = Failure.of(Failure.Kind.PERMISSION_DENIED, "no");

    assertThat(Result.failed(denied).denial()).contains(denied);
    assertThat(Result.failed(Failure.Kind.REFUSED, "no").denial()).isEmpty();
    assertThat(Result.ok(1).denial()).isEmpty();
  }
}
