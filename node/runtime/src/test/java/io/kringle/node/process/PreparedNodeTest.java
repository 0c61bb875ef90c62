package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.NodeInfo;
import io.kringle.testkit.Await;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A real node opens its port first, and joins its ring when the application says so. */
final class PreparedNodeTest {
  private static PreparedNode prepare(Map<String, ?> settings) {
    NodeBuilder builder = new NodeBuilder();
    settings.forEach(builder::set);
    return PreparedNode.of(
        builder,
        () -> {
          throw new IllegalStateException("join first");
        });
  }

  @Test
  void callsWaitForTheJoinAndTheOwnerCannotBlockOnThem() {
    try (PreparedNode prepared = prepare(Map.of())) {
      KringleFuture<NodeInfo> described = prepared.node().describe();
      assertThatIllegalStateException()
          .isThrownBy(() -> described.await(Await.LIMIT))
          .withMessage("join first");

      prepared.join();

      assertThat(Await.join(described).active()).isTrue();
    }
  }

  @Test
  void aNodeThatNeverJoinsStopsWhenItIsClosed() {
    Kringle node;
    try (PreparedNode prepared = prepare(Map.of())) {
      node = prepared.node();
    }

    assertThat(Await.join(node.health()).isLive()).isFalse();
  }

  @Test
  void aMissingHttpGatewayFailsTheJoin() {
    try (PreparedNode prepared = prepare(Map.of("http", "127.0.0.1:0"))) {
      assertThatThrownBy(prepared::join)
          .isInstanceOf(KringleException.class)
          .hasMessageContaining("the HTTP gateway is not on the class path");
    }
  }
}
