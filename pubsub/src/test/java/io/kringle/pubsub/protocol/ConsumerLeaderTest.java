package io.kringle.pubsub.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.kringle.GroupOptions;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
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
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
            new Commit(
                Cluster.TOPIC,
                "mail",
                node.peer,
                subscriber,
                replaces,
                offset,
                epoch,
                Optional.empty(),
                ""))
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
    assertThat(call(DURABLE, new DeleteConsumer(DURABLE, false)).existed()).isTrue();

    assertThat(commit(1, 1, 20, 0)).isNotEqualTo(1);
    assertThat(commit(1, ConsumerMessage.NOBODY, 10, 0)).isNotEqualTo(1);
    assertThat(state(DURABLE).offset()).isEmpty();
  }

  @Test
  void aCommitThatHasSeenOneDeletionDoesNotUndoTheNext() {
    commit(1, ConsumerMessage.NOBODY, 10, 0);
    call(DURABLE, new DeleteConsumer(DURABLE, false));
    long seen = state(DURABLE).holder();
    assertThat(commit(2, seen, 20, 0)).isEqualTo(2);
    call(DURABLE, new DeleteConsumer(DURABLE, false));

    assertThat(commit(2, seen, 20, 0)).isNotEqualTo(2);
    assertThat(state(DURABLE).offset()).isEmpty();
  }

  @Test
  void aTombstoneExpiresEvenIfTheClockGoesBack() {
    commit(1, ConsumerMessage.NOBODY, 10, 0);
    call(DURABLE, new DeleteConsumer(DURABLE, false));
    cluster.collections.merge(Duration.ofDays(1));
    cluster.collections.findAll();

    cluster.run(590);
    cluster.collections.findAll();
    assertThat(state(DURABLE).holder()).isNotEqualTo(ConsumerMessage.NOBODY);

    cluster.run(20);
    cluster.collections.findAll();
    assertThat(state(DURABLE).holder()).isEqualTo(ConsumerMessage.NOBODY);
  }

  @Test
  void heartbeatsDoNotRewriteAnUnchangedOffset() {
    for (int i = 0; i < 200; i++) {
      node.join(Cluster.TOPIC, "mail", GroupOptions.DEFAULT);
      cluster.run(0.005);
    }
    // The acknowledgement must fall among the heartbeats.
    cluster.run(2.5);
    int before = cluster.collections.accepted;

    node.publish(Cluster.TOPIC, "message");
    cluster.run(3);

    assertThat(cluster.collections.accepted - before).isEqualTo(1);
    assertThat(state(GROUP).offset()).map(CommittedOffset::low).contains(1L);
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
        .containsExactly(new FailedMessage(1, 1, Optional.empty(), 0, false));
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

  @Test
  void aNewConsumerIsChargedToTheTokenThatCreatesIt() {
    node.publish(Cluster.TOPIC, "message");
    cluster.run(1);
    Peer client = new Peer(Id.MAX, Endpoint.ofClient(Id.MAX), 1);

    cluster.collections.token = "subscriber";
    call(
        DURABLE,
        new Commit(
            Cluster.TOPIC, "mail", client, 1, ConsumerMessage.NOBODY, 1, 0, Optional.empty(), ""));
    assertThat(cluster.collections.charged).isEqualTo("subscriber");

    cluster.collections.token = "member";
    call(GROUP, report(1, List.of(), List.of()));
    assertThat(cluster.collections.charged).isEqualTo("member");
  }

  @Test
  void aNewLeaderKeepsAGroupWhoseMembersHaveNotReportedYet() {
    node.join(Cluster.TOPIC, "mail", GroupOptions.DEFAULT);
    cluster.run(2.7);
    cluster.collections.merge(Duration.ZERO);

    assertThat(call(GROUP, new DeleteConsumer(GROUP, false)).isKept()).isTrue();
  }

  @Test
  void aNewLeaderDeletesAGroupWhoseMembersAreGone() {
    call(GROUP, report(1, List.of(), List.of()));
    cluster.collections.merge(Duration.ZERO);

    assertThat(call(GROUP, new DeleteConsumer(GROUP, false)).isKept()).isFalse();
    assertThat(state(GROUP).offset()).isEmpty();
  }

  @Test
  void aMemberThatLeavesCreatesNoGroup() {
    call(GROUP, report(1, 0, true, List.of(), List.of(), 1));

    assertThat(state(GROUP).offset()).isEmpty();
  }

  @Test
  void messagesForAMemberThatHasGoneDoNotFail() {
    for (int i = 0; i < 3; i++) {
      node.publish(Cluster.TOPIC, "message");
    }
    cluster.run(1);
    call(GROUP, report(1, 3, false, List.of(), List.of(), 1));
    cluster.run(2);

    Cluster.Worker worker = node.join(Cluster.TOPIC, "mail", GroupOptions.DEFAULT);
    cluster.run(5);
    assertThat(worker.deliveries).containsExactly(1, 1, 1);
  }

  @Test
  void aMemberCannotClaimAMessageBeyondTheWindow() {
    long last = CommittedOffset.WINDOW + 1;
    for (int i = 0; i < last; i++) {
      node.publish(Cluster.TOPIC, "message");
    }
    cluster.run(2);
    call(GROUP, report(1, List.of(last), List.of()));

    Cluster.Worker worker = node.join(Cluster.TOPIC, "mail", GroupOptions.DEFAULT.concurrency(500));
    cluster.run(2);
    assertThat(worker.sequences).hasSize((int) last);
  }

  @Test
  void aHugeRetryDelayDoesNotOverflow() {

    node.publish(Cluster.TOPIC, "message");
    cluster.run(1);
    List<FailedMessage> aside = List.of(new FailedMessage(1, 7, Optional.empty(), 0, false));
    CommittedOffset offset = new CommittedOffset(1, List.of(), aside, true, 0);
    Id id = ConsumerMessage.collection(GROUP);
    Cluster.Node leader = cluster.ownerOf(id);
    state(GROUP);
    Bytes stored = Bytes.of(leader.services.codec().encode(offset));
    List<Item> items = List.of(new Item(CommittedOffset.KEY, stored));
    leader.items.change(id, new Change(items, List.of(), true, ""), isCommitted -> {});
    cluster.run(1);
    List<Long> one = List.of(1L);
    call(GROUP, report(1, one, List.of()));

    call(GROUP, report(2, 0, false, List.of(), one, Ranges.MAX_MILLIS));
    assertThat(state(GROUP).offset().orElseThrow().aside())
        .extracting(FailedMessage::sequence, FailedMessage::failures)
        .containsExactly(tuple(1L, 8));
  }

  private MemberReport report(long serial, List<Long> inFlight, List<Long> returned) {
    return report(serial, 0, false, inFlight, returned, 1);
  }

  private MemberReport report(
      long serial,
      int concurrency,
      boolean isLeaving,
      List<Long> inFlight,
      List<Long> returned,
      long pauseMillis) {
    return new MemberReport(
        new GroupName(Cluster.TOPIC, "mail"),
        node.peer,
        Optional.empty(),
        1,
        serial,
        0,
        ConsumerMessage.NOBODY,
        concurrency,
        60_000,
        isLeaving,
        0,
        inFlight,
        List.of(),
        List.of(),
        returned,
        List.of(),
        List.of(),
        5,
        pauseMillis,
        0,
        List.of(),
        "");
  }
}
