package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class HandlerProgressTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final HandlerProgress progress = new HandlerProgress();

  private static long second(int number) {
    return Duration.ofSeconds(number).toNanos();
  }

  @Test
  void stallsWhenWorkOutlivesItsTimeoutAndNothingFinishes() {
    progress.begun(second(0), TIMEOUT);
    progress.begun(second(4), TIMEOUT);

    assertThat(progress.isAvoided(second(4))).isFalse();
    assertThat(progress.isAvoided(second(5))).isTrue();
  }

  @Test
  void anyResultEndsTheStall() {
    progress.begun(second(0), TIMEOUT);

    progress.finished();

    assertThat(progress.isAvoided(second(6))).isFalse();
  }

  @Test
  void aShortTimeoutDoesNotStallAHandler() {
    progress.begun(second(0), Duration.ofMillis(1));

    assertThat(progress.isAvoided(second(2))).isFalse();
  }

  @Test
  void aStalledHandlerGetsOneProbeInEachInterval() {
    progress.begun(second(0), TIMEOUT);
    assertThat(progress.isAvoided(second(34))).isTrue();
    assertThat(progress.isAvoided(second(35))).isFalse();

    progress.offered(second(35));

    assertThat(progress.isAvoided(second(35))).isTrue();
    assertThat(progress.isAvoided(second(65))).isFalse();
  }

  @Test
  void anEarlyCancellationExcusesTheHandlerButItsCallersTimeoutDoesNot() {
    progress.begun(second(0), TIMEOUT);
    progress.cancelled(Duration.ofMillis(20), TIMEOUT);
    assertThat(progress.isAvoided(second(6))).isTrue();

    progress.cancelled(Duration.ofSeconds(4), TIMEOUT);
    assertThat(progress.isAvoided(second(6))).isFalse();
  }
}
