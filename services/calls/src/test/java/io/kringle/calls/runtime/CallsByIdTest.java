package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CallsByIdTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @Test
  void aRequestToTheIdOfAKeyReachesTheNodeThatOwnsIt() {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(5).start()) {
      for (int i = 0; i < ring.size(); i++) {
        byte[] number = {(byte) i};
        ring.node(i).services().service("who").handle(request -> number);
      }
      for (int i = 0; i < 20; i++) {
        String key = "key " + i;
        String id = ring.node(0).ring().idOf(key);
        byte[] who = ring.get(ring.node(0).services().askId(id, "who", new byte[0], LIMIT), LIMIT);
        assertThat(IntStream.range(0, ring.size()))
            .filteredOn(node -> ring.node(node).ring().owns(key))
            .containsExactly((int) who[0]);
      }
    }
  }
}
