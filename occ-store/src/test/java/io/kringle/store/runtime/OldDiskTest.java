package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testing.DirectoryBackup;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node starts from an old copy of its disk while the only node that knows better is down. */
final class OldDiskTest {
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();

  @Test
  void nodeThatCrashedRightAfterTheLostWritesStillRevealsTheLoss() {
    try (var ring = SimulatedRing.builder().nodes(3).start()) {
      ring.run(Duration.ofMinutes(1));
      KEYS.forEach(key -> ring.node(0).store().put(key, "old").await());
      ring.crash(2);
      ring.run(Duration.ofSeconds(10));
      DirectoryBackup copy = new DirectoryBackup(ring, 1, 0);
      KEYS.forEach(key -> ring.node(0).store().put(key, "lost").await());
      ring.run(Duration.ofMillis(10));
      ring.crash(0);
      ring.crash(1);
      copy.putBack();
      ring.restart(1);
      ring.restart(2);
      ring.run(Duration.ofSeconds(20));

      ring.restart(0);
      ring.run(Duration.ofMinutes(1));

      assertThat(ring.node(0).health().await().actions())
          .anyMatch(line -> line.endsWith("[data-set-aside]"));
      assertThat(KEYS)
          .as("the versions of all keys have jumped")
          .allMatch(key -> ring.node(1).store().put(key, "new").await().version() > 1_000);
    }
  }
}
