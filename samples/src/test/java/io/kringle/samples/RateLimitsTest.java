package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RateLimitsTest {
  @Test
  @Tag("integration")
  void twoInstancesShareTheLimitOfEachMinute() {
    try (SimulatedRing<RateLimits> ring =
        SimulatedRing.builder().nodes(2).service(RateLimits::new).start()) {
      for (int minute = 0; minute < 2; minute++) {
        assertThat(
                IntStream.range(0, 120)
                    .filter(i -> ring.service(i % 2).admitByCounter("ada"))
                    .count())
            .isEqualTo(100);
        Duration start = ring.now();
        long admitted =
            IntStream.range(0, 200).filter(i -> ring.service(i % 2).admitByBucket("ada")).count();
        long refilled = ring.now().minus(start).dividedBy(Duration.ofMillis(600));
        assertThat(admitted).isLessThan(200).isBetween(98 + refilled, 100 + refilled);
        ring.run(Duration.ofMinutes(1));
      }
    }
  }
}
