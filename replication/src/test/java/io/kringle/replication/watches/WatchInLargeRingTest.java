package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Prefix watches that neither ask nor remember the arcs without their keys. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class WatchInLargeRingTest {
  private static final int NODES = 40;
  private static final Duration SOON = Duration.ofSeconds(2);
  private static final Duration RESTING = Duration.ofSeconds(8);

  private final Codec codec = Cluster.codec();
  private final Cluster cluster =
      new Cluster(1, ReplicationConfig.DEFAULT.withReplaceAfter(Duration.ofHours(1)));
  private final List<WatchObserver> observers = new ArrayList<>();
  private final List<Message> sent = new ArrayList<>();

  @BeforeAll
  void grow() {
    cluster.grow(NODES);
    assertThat(cluster.settles(Duration.ofMinutes(2))).as(cluster::describe).isTrue();
    List.of("old/1", "old/2").forEach(key -> node().put(key, "v"));
    cluster.run(ChangeHistory.WINDOW.plusSeconds(6));
    cluster.tap = message -> sent.add(body(message));
  }

  @AfterEach
  void closeWatches() {
    lose(message -> false);
    observers.forEach(observer -> observer.watch.close());
    cluster.run(SOON);
    sent.clear();
  }

  private Cluster.Node node() {
    return WatchObserver.nodeThatSkipsArcs(cluster);
  }

  private WatchObserver open(WatchTarget what) {
    WatchObserver observer = new WatchObserver(node(), what);
    observers.add(observer);
    return observer;
  }

  private Message body(Message message) {
    if (message instanceof FakeRouting.Reply reply) {
      return codec.decode(reply.body().array());
    }
    return message instanceof FakeRouting.Request request
        ? codec.decode(request.body().array())
        : message;
  }

  private void lose(Predicate<Message> isLost) {
    cluster.lost = message -> isLost.test(body(message));
  }

  private List<Id> polledIds() {
    return sent.stream()
        .filter(WatchRequest.class::isInstance)
        .map(poll -> ((WatchRequest) poll).at())
        .distinct()
        .toList();
  }

  private Arc arcOf(String key) {
    return cluster.leaders().stream()
        .map(group -> group.replica.range())
        .filter(arc -> arc.contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aNewWatchAsksOnlyTheArcsThatHaveItsRecords() {
    WatchObserver observer = open(WatchTarget.prefix("old/"));
    cluster.run(RESTING);

    assertThat(observer.last).containsOnlyKeys("old/1", "old/2");
    assertThat(observer.events).hasSize(3).endsWith(new WatchEvent.Current());
    assertThat(polledIds()).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void aNewWatchAsksEveryArcIfTheSurveyFails() {
    lose(HintMessage.Survey.class::isInstance);
    WatchObserver observer = open(WatchTarget.prefix("old/"));
    cluster.run(Duration.ofSeconds(14));

    assertThat(observer.events).hasSize(3).endsWith(new WatchEvent.Current());
  }

  @Test
  void aNewWatchAsksTheArcsThatWereSilentInTheSurvey() {
    lose(message -> message instanceof HintMessage.CollectArc collect && collect.isSurvey());
    WatchObserver observer = open(WatchTarget.prefix("old/"));
    cluster.run(RESTING);

    assertThat(observer.events).hasSize(3).endsWith(new WatchEvent.Current());
  }

  @Test
  void aNewWatchDoesNotReportAnEarlierDeletion() {
    node().put("gone/1", "v");
    node().delete("gone/1");
    WatchObserver observer = open(WatchTarget.prefix("gone/"));
    cluster.run(RESTING);

    assertThat(observer.events).containsExactly(new WatchEvent.Current());
  }

  @Test
  void aWatchFromNowAsksOnlyTheArcsThatChange() {
    node().put("now/1", "v");
    cluster.run(ChangeHistory.WINDOW.plusSeconds(6));
    WatchObserver observer = open(WatchTarget.prefix("now/").changesOnly());
    cluster.run(RESTING);
    assertThat(observer.events).containsExactly(new WatchEvent.Current());
    assertThat(observer.watch.asOf("now/1")).isPresent();
    assertThat(polledIds()).hasSizeLessThanOrEqualTo(1);

    sent.clear();
    node().delete("now/1");
    cluster.run(SOON);
    assertThat(observer.version("now/1")).isEqualTo(2);
    assertThat(observer.resets).isZero();
    assertThat(polledIds()).allMatch(arcOf("now/1")::contains);
  }

  @Test
  void aKeyThatComesAndGoesBetweenTwoReportsIsReportedAsDeleted() {
    WatchObserver observer = open(WatchTarget.prefix("brief/"));
    cluster.run(RESTING);

    lose(HintMessage.class::isInstance);
    node().put("brief/1", "v");
    node().delete("brief/1");
    lose(message -> false);
    cluster.run(RESTING);

    assertThat(observer.version("brief/1")).isEqualTo(2);
  }

  @Test
  void withoutTheTreeAWatchPollsFewArcsAtATimeAndStillGetsEveryChange() {
    WatchObserver observer = open(WatchTarget.prefix("paced/"));
    cluster.run(RESTING);
    lose(HintMessage.class::isInstance);
    cluster.run(Duration.ofMinutes(1));

    sent.clear();
    cluster.run(WatchHub.HOLD);
    assertThat(polledIds()).hasSizeBetween(1, 10);

    IntStream.range(0, NODES).forEach(i -> node().put("paced/" + i, "v"));
    cluster.run(Duration.ofSeconds(30));
    assertThat(observer.last).hasSize(NODES);
  }

  @Test
  void aPushedHintDoesNotWaitForTheTurnOfItsArc() {
    WatchObserver observer = open(WatchTarget.prefix("pushed/"));
    cluster.run(RESTING);
    lose(HintMessage.ArcReport.class::isInstance);
    cluster.run(Duration.ofMinutes(1));

    for (int i = 1; i <= 5; i++) {
      node().put("pushed/" + i, "v");
      cluster.run(Duration.ofMillis(500));
      assertThat(observer.last).hasSize(i);
    }
  }

  @Test
  void aWatchThatWasCutOffGetsEachChangeOnceAndForgetsTheOtherArcs() {
    WatchObserver observer = open(WatchTarget.prefix("cut/"));
    node().put("cut/1", "v");
    cluster.run(RESTING);

    lose(message -> message instanceof HintMessage || message instanceof WatchRequest);
    node().put("cut/2", "v");
    cluster.run(ChangeHistory.WINDOW.plusSeconds(10));
    lose(message -> false);
    cluster.run(Duration.ofSeconds(25));
    assertThat(observer.last).containsOnlyKeys("cut/1", "cut/2");
    assertThat(observer.events).hasSize(3);

    // Without reports, each range is polled with the index that it has kept.
    sent.clear();
    lose(HintMessage.class::isInstance);
    cluster.run(Duration.ofSeconds(22));
    assertThat(sent)
        .anyMatch(message ->
            message instanceof WatchRequest poll && poll.after() == WatchRequest.LOG_START);
    assertThat(observer.events).hasSize(3);
  }
}
