package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.samples.ThumbnailService.Image;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that no node exceeds its capacity, even during a crash and a network partition. */
@Tag("long")
class ThumbnailServiceTest {
  private static final Duration TAKES = Duration.ofMillis(50);

  private final Map<String, Integer> running = new HashMap<>();
  private final Set<Image> begun = new HashSet<>();
  private final Map<Image, KringleException> failed = new HashMap<>();
  private int maxConcurrency;
  private int asked;
  private int made;

  private ThumbnailService offer(Kringle node) {
    return new ThumbnailService(
        node,
        image -> {
          begun.add(image);
          maxConcurrency = Math.max(maxConcurrency, running.merge(node.id(), 1, Integer::sum));
          node.clock().sleep(TAKES);
          running.merge(node.id(), -1, Integer::sum);
          return new Image(image.name(), image.width() / 10);
        });
  }

  /** Each node has memory for two images, and so resizes 40 per second. */
  private SimulatedRing<ThumbnailService> ring() {
    return SimulatedRing.builder()
        .nodes(5)
        .seed(4)
        .set("capacity.cpu", "4")
        .set("capacity.memory", "128MB")
        .service(this::offer)
        .start();
  }

  /** Sends requests over one second, spread over the given number of keys. */
  private void ask(SimulatedRing<ThumbnailService> ring, int pictures, int names) {
    for (int i = 0; i < pictures; i++) {
      Image image = new Image("picture " + i % names, 1_000 + asked++);
      ring.service(i % 3)
          .of(image)
          .whenComplete((small, failure) -> {
            if (failure == null) {
              made++;
            } else {
              failed.put(image, (KringleException) failure);
            }
          });
      ring.run(Duration.ofSeconds(1).dividedBy(pictures));
    }
  }

  private void finish(SimulatedRing<ThumbnailService> ring) {
    ring.await(() -> made + failed.size() == asked, Duration.ofSeconds(6));
    assertThat(maxConcurrency).isEqualTo(2);
  }

  @Test
  void otherNodesHelpTheOwnerAndTheExcessIsRejected() {
    try (SimulatedRing<ThumbnailService> ring = ring()) {
      ask(ring, 400, 1);
      finish(ring);
      assertThat(running).as("the owner and three others").hasSize(4);
      assertThat(made).isGreaterThan(100);
      assertThat(failed)
          .hasSizeGreaterThan(200)
          .allSatisfy((image, failure) -> {
            assertThat(failure.kind()).isEqualTo(KringleException.Kind.OVERLOADED);
            assertThat(failure.retryAfter()).isPresent();
            assertThat(begun).doesNotContain(image);
          });
    }
  }

  @Test
  void thumbnailsAreCreatedDespiteCrashAndPartition() {
    try (SimulatedRing<ThumbnailService> ring = ring()) {
      ask(ring, 300, 300);
      ring.crash(4);
      ask(ring, 300, 300);
      ring.partition(List.of(3), List.of(0, 1, 2));
      ask(ring, 300, 300);
      ring.heal();
      finish(ring);
      assertThat(made).isGreaterThan(300);
      assertThat(failed.values()).anyMatch(failure -> failure.retryAfter().isPresent());

      ring.run(Duration.ofMinutes(1));
      int before = made;
      ask(ring, 40, 40);
      finish(ring);
      assertThat(made - before).as("all capacity is free again").isEqualTo(40);
    }
  }
}
