package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.common.Bytes;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.GroupMessage.ReportAck;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.pubsub.protocol.Cluster.Outcome;
import io.kringle.pubsub.protocol.Cluster.Worker;
import io.kringle.pubsub.protocol.durable.DurableEntry;
import io.kringle.pubsub.protocol.durable.DurableState;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer that takes a step too early harms no other. */
class StepOrderTest {
  private static final GroupName GROUP = new GroupName(TOPIC, "bakers");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void groupMemberCannotAcknowledgeOrClaimAMessageBeforeItIsPublished(boolean acknowledges) {
    Cluster cluster = Cluster.fixed(1, 3);
    Node node = cluster.nodes.get(0);
    Worker worker = node.join(TOPIC, "bakers", GroupOptions.DEFAULT);
    cluster.run(2);
    List<Long> future = List.of(1L, 2L, 3L);
    List<Long> none = List.of();
    Node hostile = cluster.nodes.get(1);
    MemberReport report =
        new MemberReport(
            GROUP,
            hostile.peer,
            1,
            MemberReport.FROM_NOW,
            0,
            60_000,
            false,
            0,
            acknowledges ? none : future,
            none,
            acknowledges ? future : none,
            none,
            1,
            1);
    Outcome<Message> response = new Outcome<>();
    hostile.router.ask(GROUP.ledger(), report, AskOptions.DEFAULT, response);
    cluster.run(0.5);
    assertThat(response.value()).isInstanceOf(ReportAck.class);

    future.forEach(number -> node.publish(TOPIC, "message"));
    cluster.run(1);

    assertThat(worker.sequences).isEqualTo(future);
  }

  @Test
  void commitWithAFutureTermDoesNotKeepADurableSubscription() {
    Peer hostile = new Peer(Id.ZERO, new Endpoint("host", 1), 1);
    Peer honest = new Peer(Id.MAX, new Endpoint("host", 2), 1);
    Bytes early = new DurableEntry(1_000, 10, 0, hostile).encode();
    Bytes acquisition = new DurableEntry(DurableEntry.ACQUIRE, 10, 0, honest).encode();
    List<Ledgers.Item> items =
        List.of(new Ledgers.Item(1, early), new Ledgers.Item(2, acquisition));

    assertThat(DurableState.of(new Ledgers.Page(1, 2, items)))
        .isEqualTo(new DurableState(2, 2, Optional.of(10L), 0, Optional.of(honest)));
  }
}
