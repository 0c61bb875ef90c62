package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of real nodes without any feature. */
@Tag("long")
final class RealRingTest {
  @TempDir Path data;

  @Test
  void aNodeKeepsItsIdAndItsRingAcrossARestart() {
    String id;
    String ring;
    try (Kringle node = Kringle.builder().data(data).startAndWait()) {
      id = node.id();
      ring = Await.join(node.describe()).ringId().orElseThrow();
    }

    try (Kringle node = Kringle.builder().data(data).startAndWait()) {
      assertThat(node.id()).isEqualTo(id);
      assertThat(Await.join(node.describe()).ringId()).contains(ring);
    }
  }

  @Test
  void aNodeGetsReplicasWhenItJoinsAndHandsThemOverWhenItLeaves() {
    try (Kringle first = Kringle.builder().set("replicas", 2).startAndWait();
        Kringle second = join(first);
        Kringle third = join(first)) {
      Await.await().until(() -> isReady(first) && isReady(second) && isReady(third));

      Await.join(first.leave());

      Await.join(first.ended());
      Await.await()
          .untilAsserted(() ->
              assertThat(Await.join(second.locate("key")).replica().members())
                  .extracting(member -> member.id())
                  .containsExactlyInAnyOrder(second.id(), third.id()));
    }
  }

  @Test
  void theLastNodeRefusesToLeaveAndKeepsRunning() {
    try (Kringle node = Kringle.builder().startAndWait()) {
      assertThatThrownBy(() -> node.leave().await(Await.LIMIT))
          .isInstanceOfSatisfying(
              KringleException.class,
              refusal -> assertThat(refusal.kind()).isEqualTo(KringleException.Kind.REFUSED));
      assertThat(Await.join(node.metrics())).contains("kringle_ring_active 1.0");
    }
  }

  private static Kringle join(Kringle seed) {
    return Kringle.builder().set("replicas", 2).seeds(seed.endpoint()).startAndWait();
  }

  private static boolean isReady(Kringle node) {
    return Await.join(node.health()).isReady();
  }
}
