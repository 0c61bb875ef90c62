package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptThrottleTest {
  private final List<Boolean> changes = new ArrayList<>();
  private final AcceptThrottle throttle = new AcceptThrottle(2, changes::add);

  @Test
  void aFullServerStillAccepts() {
    throttle.opened();
    throttle.opened();

    assertThat(changes).isEmpty();
  }

  @Test
  void acceptingPausesUntilAllSurplusConnectionsAreClosed() {
    for (int i = 0; i < 4; i++) {
      throttle.opened();
    }
    throttle.closed();
    assertThat(changes).containsExactly(false);

    throttle.closed();
    assertThat(changes).containsExactly(false, true);
  }
}
