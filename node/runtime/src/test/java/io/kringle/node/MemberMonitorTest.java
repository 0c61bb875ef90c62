package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A listener follows the members beyond its node's leaves. */
final class MemberMonitorTest {
  @Test
  @Tag("integration")
  void reportsEveryMemberOnceAndTheDepartureOfADistantOne() {
    VirtualRing ring = new VirtualRing(12, Map.of("ring.leaf-set-size", 8));
    assertThat(ring.stack(0).ring().leafSet().contains(ring.id(6))).isFalse();
    List<String> changes = new ArrayList<>();
    Registration listener =
        ring.node(0)
            .members()
            .listen(change -> changes.add(change.kind() + " " + change.member().id()));
    ring.run(15);
    assertThat(changes)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 12).mapToObj(node -> "JOINED " + ring.id(node)).toList());

    changes.clear();
    ring.crash(6);
    ring.run(30);
    assertThat(changes).containsExactly("DEPARTED " + ring.id(6));

    listener.close();
    ring.crash(1);
    ring.run(30);
    assertThat(changes).hasSize(1);
  }
}
