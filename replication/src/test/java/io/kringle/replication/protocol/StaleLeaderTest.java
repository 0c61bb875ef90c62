package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.messages.ClientMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A caller whose cached leader dates from a much smaller ring. */
final class StaleLeaderTest {
  private final Cluster cluster = new Cluster(1);

  /** The caller would follow such hints node by node, and time out in a large ring. */
  @Test
  void aNodeGivesNoHintsForAnIdBeyondItsLeaves() {
    cluster.grow(24);
    assertThat(cluster.settles(Duration.ofMinutes(2))).isTrue();
    Cluster.Node caller = cluster.node(0);
    Cluster.Node asked = cluster.node(1);
    Id distant =
        cluster.live().stream()
            .map(node -> node.peer.id())
            .filter(id -> !asked.ring.leafSet().covers(id))
            .findFirst()
            .orElseThrow();
    ClientMessage.Locate locate = new ClientMessage.Locate(distant, Optional.empty());
    AskOptions options = AskOptions.within(Duration.ofSeconds(1));

    Message reply =
        Outcomes.valueOf(
            caller.<Message>call(done -> caller.routing.ask(asked.peer, locate, options, done)));

    assertThat(reply).isEqualTo(ClientMessage.NotLeader.UNKNOWN);
  }
}
