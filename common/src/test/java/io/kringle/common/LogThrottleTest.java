package io.kringle.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogThrottleTest {
  @Test
  void passesOneLinePerIntervalAndCountsTheOthers() {
    List<String> lines = new ArrayList<>();
    LogThrottle throttle = new LogThrottle(Duration.ofNanos(10), lines::add);

    for (int now = 0; now < 11; now++) {
      throttle.log(now, "line " + now);
    }
    throttle.log(50, "last");

    assertThat(lines).containsExactly("line 0", "line 10 (9 similar lines suppressed)", "last");
  }
}
