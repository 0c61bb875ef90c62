package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.SubscribeOptions;
import io.kringle.spi.MoveService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node that restarts or stops visits everything that the application has opened. The order must
 * not depend on identity hashes, which differ between two runs of a seed.
 */
@Tag("long")
final class ReproducibleRestartTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int OPENED = 8;

  interface Opener {
    void open(Kringle node, String name, List<String> heard);
  }

  static Stream<Named<Opener>> openers() {
    SubscribeOptions durable = SubscribeOptions.DEFAULT.durable("reader");
    return Stream.of(
        Named.of(
            "workers",
            (node, name, heard) -> node.tasks().queue(name, String.class).work(task -> {})),
        Named.of(
            "watches",
            (node, name, heard) -> node.store().watch(name, change -> heard.add(name)).await()),
        Named.of(
            "subscriptions",
            (node, name, heard) -> node.topics().subscribe(name, message -> {}, durable).await()));
  }

  @ParameterizedTest
  @MethodSource("openers")
  void sameSeedGivesSameTrace(Opener opener) {
    assertThat(trace(opener)).isEqualTo(trace(opener));
  }

  private static List<String> trace(Opener opener) {
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(4).start()) {
      List<String> trace = new ArrayList<>();
      ring.run(Duration.ofSeconds(10));
      for (int i = 0; i < OPENED; i++) {
        opener.open(ring.node(0), "name" + i, trace);
      }
      Kringle node = ring.node(0);
      String id = node.id();
      // A move restarts the node within its process.
      node.feature(MoveService.class).start(id, "00000000" + id.substring(8), LIMIT).await();
      ring.await(() -> !node.id().equals(id), LIMIT);
      ring.run(Duration.ofSeconds(10));
      ring.get(ring.stop(0), LIMIT);
      trace.add("hash " + ring.traceHash());
      return trace;
    }
  }
}
