package io.kringle.transport.tcp.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.transport.tcp.path.PathMonitor.Action;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** When a watched path is checked, and when it is given up. */
final class PathMonitorTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final PathMonitor path = new PathMonitor();

  private List<Action> pass(Duration time) {
    return Stream.generate(() -> path.tick(TIMEOUT, false))
        .limit(time.dividedBy(PathMonitor.TICK))
        .filter(action -> action != Action.NONE)
        .toList();
  }

  private void assertGivenUpAfterTheTimeout() {
    assertThat(pass(TIMEOUT)).containsExactly(Action.REQUEST_PING);
    assertThat(path.tick(TIMEOUT, false)).isEqualTo(Action.GIVE_UP);
  }

  @Test
  void anIdlePathIsCheckedAboutTwiceAMinute() {
    for (int i = 0; i < 3; i++) {
      assertThat(pass(Duration.ofSeconds(25))).isEmpty();
      assertThat(pass(Duration.ofSeconds(1))).containsExactly(Action.REQUEST_PING);
      path.pingRead(false);
      path.read();
    }
    assertThat(pass(Duration.ofSeconds(28))).contains(Action.GIVE_UP);
  }

  @Test
  void occasionalRequestsAndResponsesNeedNoPings() {
    for (int i = 0; i < 10; i++) {
      assertThat(pass(Duration.ofSeconds(3))).isEmpty();
      if (i % 2 == 0) {
        path.read();
        path.wrote();
      } else {
        path.wrote();
        path.read();
      }
    }
  }

  @Test
  void aPathIsGivenUpIfNothingFollowsARequest() {
    pass(Duration.ofSeconds(5));
    path.wrote();
    assertGivenUpAfterTheTimeout();
  }

  @Test
  void aPathIsGivenUpIfASteadyFlowStops() {
    for (int i = 0; i < 4; i++) {
      path.tick(TIMEOUT, false);
      path.read();
      path.wrote();
    }
    assertGivenUpAfterTheTimeout();
  }

  @Test
  void aSilentPathIsGivenUpWhileItCloses() {
    assertThat(Stream.generate(() -> path.tick(TIMEOUT, true)).limit(9)).endsWith(Action.GIVE_UP);
  }

  @Test
  void theReceiverOfALongTransferPingsUnasked() {
    path.read();
    path.tick(TIMEOUT, false);
    path.read();
    assertThat(path.tick(TIMEOUT, false)).isEqualTo(Action.PING);
  }

  @Test
  void aFloodOfRequestsGetsOnePingInATick() {
    assertThat(path.pingRead(true)).isTrue();
    assertThat(path.pingRead(true)).isFalse();
    path.tick(TIMEOUT, false);
    assertThat(path.pingRead(true)).isTrue();
  }

  @Test
  void suspicionSpreadsOnlyFromThePathThatFellSilent() {
    pass(Duration.ofSeconds(5));
    path.wrote();
    pass(Duration.ofSeconds(1));
    assertThat(path.raisesSuspicion()).isTrue();

    PathMonitor other = new PathMonitor();
    other.suspect();
    assertThat(other.tick(TIMEOUT, false)).isEqualTo(Action.REQUEST_PING);
    other.tick(TIMEOUT, false);
    assertThat(other.raisesSuspicion()).isFalse();
  }
}
