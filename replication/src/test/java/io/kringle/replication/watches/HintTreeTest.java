package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Watches that rest, and rely on the hint tree. */
final class HintTreeTest {
  private static final Duration AGE = Duration.ofSeconds(20);
  private static final Duration RESTING = Duration.ofSeconds(10);

  private final Codec codec = Cluster.codec();
  private final Cluster cluster =
      new Cluster(
          1, ReplicationConfig.DEFAULT.withTombstoneAge(AGE).withReplaceAfter(Duration.ofHours(1)));

  private void grow(int nodes) {
    cluster.grow(nodes);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    cluster.run(ChangeHistory.WINDOW);
  }

  private WatchObserver resting(Cluster.Node node, WatchTarget what) {
    WatchObserver observer = new WatchObserver(node, what);
    cluster.run(RESTING);
    return observer;
  }

  private Message body(Message message) {
    return message instanceof FakeRouting.Request request
        ? codec.decode(request.body().array())
        : message;
  }

  private List<Message> sentDuring(Duration time) {
    List<Message> sent = new ArrayList<>();
    cluster.tap = message -> sent.add(body(message));
    cluster.run(time);
    cluster.tap = message -> {};
    return sent;
  }

  private Duration staleness(WatchObserver observer, String key) {
    return Duration.ofNanos(cluster.simulation.now() - observer.watch.asOf(key).orElseThrow());
  }

  private Cluster.Node leaderOf(String key) {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(key)))
        .map(group -> cluster.node(group.replica.node.self()))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node root() {
    return cluster.live().stream()
        .min(Comparator.comparing(node -> node.peer.id().distanceTo(Cell.ROOT.centre())))
        .orElseThrow();
  }

  private Cluster.Node otherThan(Cluster.Node... some) {
    return cluster.live().stream().filter(node -> !List.of(some).contains(node)).toList().get(0);
  }

  @Test
  void aChangeIsPushedToRestingWatchesOnAllNodes() {
    grow(12);
    List<WatchObserver> observers = new ArrayList<>();
    for (Cluster.Node node : cluster.live()) {
      WatchTarget what = node.number % 2 == 0 ? WatchTarget.prefix("a") : WatchTarget.key("a1");
      observers.add(new WatchObserver(node, what));
    }
    cluster.run(RESTING);
    // Without reports, only a push can wake them.
    cluster.lost = message -> body(message) instanceof HintMessage.Subscribe;
    cluster.node(0).put("a1", "v");
    cluster.run(Duration.ofSeconds(1));
    assertThat(observers).allMatch(observer -> observer.value("a1").equals("v"));
  }

  @Test
  void theNextReportMakesUpForALostPush() {
    grow(4);
    WatchObserver observer = resting(otherThan(leaderOf("a1"), root()), WatchTarget.prefix("a"));
    cluster.lost = message -> body(message) instanceof HintMessage.Notify;
    cluster.node(0).put("a1", "v");
    cluster.run(Duration.ofSeconds(4));
    assertThat(observer.value("a1")).isEqualTo("v");
  }

  @Test
  void idleWatchesShareOneSubscriptionAndStayFreshWithoutPolls() {
    grow(4);
    Cluster.Node node = otherThan(root());
    WatchObserver first = resting(node, WatchTarget.prefix("p"));
    int withOne = sentDuring(Duration.ofSeconds(30)).size();
    for (int i = 0; i < 20; i++) {
      new WatchObserver(node, i % 2 == 0 ? WatchTarget.prefix("q" + i) : WatchTarget.key("k" + i));
    }
    cluster.run(RESTING);
    assertThat(sentDuring(Duration.ofSeconds(30)))
        .noneMatch(WatchMessage.class::isInstance)
        .hasSizeLessThan(withOne * 5 / 4);
    assertThat(staleness(first, "p1")).isLessThan(Duration.ofSeconds(4));
  }

  @Test
  void aReportDoesNotConfirmAChangeThatWasNotDelivered() {
    grow(4);
    WatchObserver observer = resting(otherThan(leaderOf("a1")), WatchTarget.prefix("a"));
    cluster.lost = message -> body(message) instanceof WatchMessage.WatchRequest;
    cluster.node(0).put("a1", "v");
    // The hint expires meanwhile.
    Duration wait = ChangeHistory.WINDOW.multipliedBy(2);
    cluster.run(wait);
    assertThat(staleness(observer, "a1")).isGreaterThanOrEqualTo(wait);
    cluster.lost = message -> false;
    cluster.run(Duration.ofSeconds(5));
    assertThat(observer.value("a1")).isEqualTo("v");
  }

  @Test
  void anArcWithoutAMajorityGoesStaleAlone() {
    grow(8);
    List<Cluster.Node> pair = new ArrayList<>();
    cluster.leaders().get(0).replica.configuration().voters().stream()
        .limit(2)
        .forEach(voter -> pair.add(cluster.node(voter)));
    List<String> keys = IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
    List<String> lost =
        keys.stream()
            .filter(key -> cluster.leaders().get(0).replica.range().contains(Id.ofKey(key)))
            .toList();
    WatchObserver observer = resting(otherThan(pair.get(0), pair.get(1)), WatchTarget.prefix(""));
    cluster.partition(pair);
    cluster.run(Duration.ofSeconds(20));
    assertThat(lost).isNotEmpty().allMatch(key -> staleness(observer, key).toSeconds() >= 19);
    assertThat(keys).anyMatch(key -> staleness(observer, key).toSeconds() < 6);
  }

  @Test
  void watchesKeepRestingWhenTheRootDies() {
    grow(6);
    Cluster.Node root = root();
    Cluster.Node watcher = otherThan(root);
    WatchObserver observer = resting(watcher, WatchTarget.prefix("a"));
    root.kill();
    assertThat(sentDuring(Duration.ofSeconds(20))).noneMatch(WatchMessage.class::isInstance);
    watcher.put("a1", "v");
    cluster.run(Duration.ofSeconds(1));
    assertThat(observer.value("a1")).isEqualTo("v");
  }

  @Test
  void aWatchPollsWhileTheTreeIsSilent() {
    grow(4);
    WatchObserver observer = resting(otherThan(root()), WatchTarget.prefix("a"));
    cluster.lost = message -> body(message) instanceof HintMessage;
    cluster.run(Duration.ofSeconds(25));
    cluster.node(0).put("a1", "v");
    cluster.run(Duration.ofSeconds(1));
    assertThat(observer.value("a1")).isEqualTo("v");
  }

  @Test
  void aRestingWatchIsNotResetByTheTombstonesOfOtherKeys() {
    grow(3);
    cluster.node(0).put("a1", "old");
    WatchObserver observer = resting(cluster.node(1), WatchTarget.prefix("a"));
    for (int i = 0; i < 20; i++) {
      cluster.node(0).put("b" + i, "v");
      cluster.node(0).delete("b" + i);
    }
    cluster.run(AGE.multipliedBy(3));
    cluster.node(0).put("a1", "new");
    cluster.run(Duration.ofSeconds(1));
    assertThat(observer.value("a1")).isEqualTo("new");
    assertThat(observer.resets).isZero();
  }

  @Test
  void aPollWithoutAnIndexIsResetIfTheHistoryIsTooShort() {
    grow(3);
    cluster.node(0).put("a1", "v");

    assertThat(pollFromNow("a1", Duration.ofSeconds(10)).changes()).hasSize(1);
    assertThat(pollFromNow("a1", Duration.ofMinutes(10)).reset()).isTrue();
  }

  private WatchMessage.WatchReply pollFromNow(String prefix, Duration lag) {
    Id id = Id.ofKey(prefix);
    long after = WatchMessage.WatchRequest.FROM_NOW;
    Message poll =
        new WatchMessage.WatchRequest(
            id, id.next(), prefix, false, false, after, 0, false, "", lag.toMillis());
    return (WatchMessage.WatchReply) cluster.node(0).askLeader(id, poll);
  }

  @Test
  void aNodeThatDistrustsRelaysAsksOnlyLeaders() {
    cluster.assembled = replication -> replication.subjects().distrustRelays();
    grow(3);
    resting(cluster.node(0), WatchTarget.prefix("a"));
    assertThat(sentDuring(RESTING))
        .anyMatch(WatchMessage.class::isInstance)
        .noneMatch(HintMessage.class::isInstance);
  }
}
