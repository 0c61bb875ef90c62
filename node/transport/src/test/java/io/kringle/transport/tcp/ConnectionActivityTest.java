package io.kringle.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The default timeouts of a frame that arrives slowly, in virtual time. */
final class ConnectionActivityTest {
  private static final int FRAME_BYTES = 900_000;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final Channel channel = new EmbeddedChannel();
  private final ConnectionActivity activity = new ConnectionActivity(0);
  private long now;

  /** Returns the second in which the connection fails, unless the frame arrives. */
  private OptionalInt receive(int atOnce, int bytesPerSecond) {
    for (int second = 0; atOnce + second * bytesPerSecond < FRAME_BYTES; second++) {
      now += SECOND;
      activity.readComplete(atOnce + second * bytesPerSecond, now);
      if (activity.failure(channel, TcpConfig.Timeouts.DEFAULT, false, now).isPresent()) {
        return OptionalInt.of(second);
      }
    }
    return OptionalInt.empty();
  }

  @Test
  void aFrameThatKeepsArrivingNeitherTimesOutNorLeavesItsConnectionIdle() {
    assertThat(receive(1, 32_000)).isEmpty();
    assertThat(activity.lastUse()).isEqualTo(now);
    assertThat(activity.isReceiving()).isTrue();

    activity.frameRead(true);

    assertThat(activity.isReceiving()).isFalse();
    assertThat(receive(1, 2_000)).isEmpty();
  }

  @Test
  void aGracefulCloseWaitsForAFrameThatIsArriving() {
    receive(1, 32_000);

    assertThat(activity.mayBeDraining(0, now)).isTrue();
    assertThat(activity.mayBeDraining(0, now + 20 * SECOND)).isFalse();
  }

  @Test
  void aGracefulCloseWaitsForALargeWriteButNotForEver() {
    activity.writing(100, 0);
    assertThat(activity.mayBeDraining(0, 5 * SECOND)).isFalse();

    activity.writing(FRAME_BYTES, 0);
    assertThat(activity.mayBeDraining(0, 30 * SECOND)).isTrue();

    activity.readComplete(FRAME_BYTES, 601 * SECOND);
    assertThat(activity.mayBeDraining(0, 601 * SECOND)).isFalse();
  }

  @Test
  void aFrameThatTricklesInTimesOut() {
    assertThat(receive(1, 100)).hasValue(11);
    assertThat(activity.lastUse()).isZero();
  }

  @Test
  void aFastStartEarnsNoTimeForTrickling() {
    assertThat(receive(800_000, 100)).hasValue(11);
  }
}
