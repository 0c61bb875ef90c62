package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.node.spi.ApiFailures;
import io.kringle.spi.GatewayLinks;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class GatewayLinksTest {
  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).start();

  @AfterEach
  void close() {
    ring.close();
  }

  private KringleException.Kind failureOfAsking(String member) {
    CompletionStage<byte[]> asked =
        ring.node(1).feature(GatewayLinks.class).ask(member, new byte[0]);
    return ring.get(
        asked.handle((reply, thrown) -> ApiFailures.of(thrown).kind()), Duration.ofMinutes(1));
  }

  @Test
  void aSilentMemberIsUnknownOnlyOnceItsWorkHasGoneToOthers() {
    String member = ring.node(0).id();
    ring.run(Duration.ofSeconds(10));
    ring.pause(0, Duration.ofMinutes(1));
    ring.run(Duration.ofSeconds(3));

    assertThat(failureOfAsking(member)).isEqualTo(KringleException.Kind.UNAVAILABLE);

    ring.run(Duration.ofSeconds(15));
    assertThat(failureOfAsking(member)).isEqualTo(KringleException.Kind.NOT_FOUND);
  }
}
