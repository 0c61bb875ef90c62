package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.GroupMessage.ReportAck;
import io.kringle.pubsub.messages.StartNumbers;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.pubsub.protocol.Cluster.Outcome;
import io.kringle.pubsub.protocol.Cluster.Worker;
import java.util.List;
import java.util.Optional;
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
            Optional.empty(),
            1,
            1,
            StartNumbers.NOW,
            ConsumerMessage.NOBODY,
            0,
            60_000,
            false,
            0,
            acknowledges ? none : future,
            none,
            acknowledges ? future : none,
            none,
            List.of(),
            List.of(),
            1,
            1,
            0,
            none,
            "");
    Outcome<ReportAck> response = hostile.call(GROUP.id(), report);
    assertThat(response.value()).isInstanceOf(ReportAck.class);

    future.forEach(number -> node.publish(TOPIC, "message"));
    cluster.run(1);

    assertThat(worker.sequences).isEqualTo(future);
  }
}
