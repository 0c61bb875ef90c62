package io.kringle.pubsub.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.ConsumerMessage.Commit;
import io.kringle.pubsub.messages.ConsumerMessage.CommittedOffset;
import io.kringle.pubsub.messages.ConsumerMessage.ConsumerState;
import io.kringle.pubsub.messages.ConsumerMessage.DeleteConsumer;
import io.kringle.pubsub.messages.ConsumerMessage.FailedMessage;
import io.kringle.pubsub.messages.ConsumerMessage.ReadConsumer;
import io.kringle.pubsub.messages.GroupMessage.MemberReport;
import io.kringle.pubsub.messages.IndexMessage.IndexEntry;
import io.kringle.pubsub.messages.IndexMessage.Kind;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Late and repeated requests do not corrupt the offset of a consumer. */
class ConsumerLeaderTest {
  private static final IndexEntry DURABLE = new IndexEntry(Kind.DURABLE, Cluster.TOPIC, "mail");
  private static final IndexEntry GROUP = new IndexEntry(Kind.GROUP, Cluster.TOPIC, "mail");

  private final Cluster cluster = Cluster.fixed(1, 3);
  private final Cluster.Node node = cluster.nodes.get(0);

  private <R extends Message> R call(IndexEntry consumer, LeaderRequest<R> request) {
    return node.call(ConsumerMessage.collection(consumer), request).value();
  }

  private long commit(long subscriber, long replaces, long offset, int epoch) {
    return call(
            DURABLE,
            new Commit(Cluster.TOPIC, "mail", node.peer, subscriber, replaces, offset, epoch))
        .holder();
  }

  private ConsumerState state(IndexEntry consumer) {
    return call(consumer, new ReadConsumer(consumer));
  }

  @Test
  void aFormerHolderNeitherCommitsNorTakesTheSubscriptionBackWithALateCopy() {
    assertThat(commit(1, ConsumerMessage.NOBODY, 10, 0)).isEqualTo(1);
    assertThat(commit(2, 1, 10, 0)).isEqualTo(2);

    assertThat(commit(1, 1, 30, 0)).isEqualTo(2);
    assertThat(commit(1, ConsumerMessage.NOBODY, 10, 0)).isEqualTo(2);

    assertThat(state(DURABLE).offset()).map(CommittedOffset::low).contains(10L);
  }

  @Test
  void anOffsetGoesBackOnlyInALaterEpoch() {
    commit(1, ConsumerMessage.NOBODY, 10, 0);
    commit(1, 1, 5, 0);
    assertThat(state(DURABLE).offset()).map(CommittedOffset::low).contains(10L);

    commit(1, 1, 3, 1);
    commit(1, 1, 20, 0);
    assertThat(state(DURABLE).offset()).map(CommittedOffset::low).contains(3L);
  }

  @Test
  void aCommitDoesNotReviveADeletedSubscription() {
    commit(1, ConsumerMessage.NOBODY, 10, 0);
    assertThat(call(DURABLE, new DeleteConsumer(DURABLE)).existed()).isTrue();

    assertThat(commit(1, 1, 20, 0)).isEqualTo(ConsumerMessage.NOBODY);
    assertThat(state(DURABLE).offset()).isEmpty();
  }

  @Test
  void aGroupAndASubscriptionOfOneNameAreApart() {
    commit(1, ConsumerMessage.NOBODY, 10, 0);

    assertThat(state(GROUP).offset()).isEmpty();
  }

  @Test
  void aLateCopyOfAReportDoesNotReturnAMessageAgain() {
    node.publish(Cluster.TOPIC, "message");
    cluster.run(1);
    List<Long> one = List.of(1L);
    call(GROUP, report(1, List.of(), one));
    call(GROUP, report(2, one, List.of()));

    call(GROUP, report(1, List.of(), one));
    assertThat(state(GROUP).offset().orElseThrow().aside()).isEmpty();

    call(GROUP, report(3, List.of(), one));
    assertThat(state(GROUP).offset().orElseThrow().aside())
        .containsExactly(new FailedMessage(1, 1));
  }

  @Test
  void aGroupLosesAndRepeatsNothingWhileCommitsAreRejectedAndLeadersChange() {
    Cluster.Worker worker = node.join(Cluster.TOPIC, "mail", GroupOptions.DEFAULT);
    cluster.run(2);
    cluster.collections.refusals = 0.3;
    cluster.collections.duplicates = 0.3;
    for (int i = 1; i <= 40; i++) {
      node.publish(Cluster.TOPIC, "message");
      cluster.run(0.5);
      if (i % 13 == 0) {
        cluster.collections.moveSome();
      }
    }
    cluster.collections.refusals = 0;
    cluster.run(15);

    assertThat(worker.sequences).hasSize(40).doesNotHaveDuplicates();
    assertThat(state(GROUP).offset()).map(CommittedOffset::low).contains(40L);
  }

  private MemberReport report(long serial, List<Long> inFlight, List<Long> returned) {
    return new MemberReport(
        new GroupName(Cluster.TOPIC, "mail"),
        node.peer,
        1,
        serial,
        0,
        0,
        60_000,
        false,
        0,
        inFlight,
        List.of(),
        List.of(),
        returned,
        5,
        1);
  }
}
