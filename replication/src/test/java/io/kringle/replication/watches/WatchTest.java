package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.HeapShares;
import io.kringle.common.Result;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Watch;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.WatchListener;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.protocol.Cluster;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Watches, scene by scene. */
final class WatchTest {
  private static final Duration AGE = Duration.ofSeconds(20);
  private static final Duration SOON = Duration.ofSeconds(1);

  private final Cluster cluster =
      new Cluster(
          1,
          ReplicationConfig.DEFAULT
              .withTombstoneAge(AGE)
              .withReplaceAfter(Duration.ofHours(1))
              .withLog(64, 1 << 20));

  private void grow(int nodes) {
    cluster.grow(nodes);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
  }

  private RaftGroup leaderOf(String key) {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(key)))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node nodeOf(Peer peer) {
    return cluster.live().stream().filter(node -> node.peer.equals(peer)).findFirst().orElseThrow();
  }

  private static WatchEvent changed(String key, long version, String value) {
    return new WatchEvent.Changed(
        key, version, true, Optional.of(Bytes.utf8(value)), Optional.empty());
  }

  private static WatchEvent deleted(String key, long version) {
    return new WatchEvent.Changed(key, version, false, Optional.empty(), Optional.empty());
  }

  @Test
  void keyWatchDeliversCurrentValueAndThenChanges() {
    grow(3);
    cluster.node(0).put("k", "one");
    WatchObserver observer = new WatchObserver(cluster.node(1), WatchTarget.key("k"));
    assertThat(observer.events).as("within the call").isEmpty();
    cluster.run(SOON);
    cluster.node(2).put("k", "two");
    cluster.node(2).put("other", "two");
    cluster.run(SOON);
    cluster.node(0).delete("k");
    cluster.run(SOON);
    assertThat(observer.events)
        .containsExactly(
            changed("k", 1, "one"),
            new WatchEvent.Current(),
            changed("k", 2, "two"),
            deleted("k", 3));
  }

  @Test
  void watchReportsNeverWrittenKeyAsAbsent() {
    grow(3);
    WatchObserver observer = new WatchObserver(cluster.node(1), WatchTarget.key("k"));
    cluster.run(SOON);
    assertThat(observer.events).containsExactly(deleted("k", 0), new WatchEvent.Current());
  }

  @Test
  void aWatchOfAPrefixSpansAllArcs() {
    grow(4);
    for (int i = 0; i < 20; i++) {
      cluster.node(0).put("a" + i, "v");
      cluster.node(0).put("b" + i, "v");
    }
    cluster.node(0).delete("a7");
    WatchObserver observer = new WatchObserver(cluster.node(1), WatchTarget.prefix("a"));
    cluster.run(SOON);
    assertThat(observer.last).hasSize(19).doesNotContainKey("a7");
    assertThat(observer.events).hasSize(20).last().isEqualTo(new WatchEvent.Current());
    cluster.node(3).put("a3", "w");
    cluster.node(3).put("a20", "w");
    cluster.node(3).delete("a5");
    cluster.run(SOON);
    assertThat(observer.events)
        .hasSize(23)
        .endsWith(changed("a3", 2, "w"), changed("a20", 1, "w"), deleted("a5", 2));
  }

  @Test
  void watchCanOmitInitialStateAndValues() {
    grow(3);
    // The merges that follow the joins would delay the change.
    cluster.run(Duration.ofSeconds(5));
    cluster.node(0).put("a1", "v");
    WatchObserver observer =
        new WatchObserver(cluster.node(1), WatchTarget.prefix("a").changesOnly().withoutValues());
    cluster.run(SOON);
    assertThat(observer.events).containsExactly(new WatchEvent.Current());
    cluster.node(0).put("a2", "v");
    cluster.run(SOON);
    assertThat(observer.events)
        .last()
        .isEqualTo(new WatchEvent.Changed("a2", 1, true, Optional.empty(), Optional.empty()));
  }

  @Test
  void changeIsDeliveredWithoutWaitingForNextPoll() {
    grow(3);
    WatchObserver observer = new WatchObserver(cluster.node(1), WatchTarget.key("k"));
    cluster.run(SOON);
    cluster.node(2).put("k", "one");
    cluster.run(Duration.ofMillis(250));
    assertThat(observer.value("k")).isEqualTo("one");
  }

  @Test
  void largeInitialStateDeliversEachRecordOnce() {
    grow(3);
    String value = "v".repeat(20_000);
    for (int i = 0; i < 150; i++) {
      cluster.node(0).put("a" + i, value);
    }
    WatchObserver observer = new WatchObserver(cluster.node(1), WatchTarget.prefix("a"));
    cluster.run(Duration.ofSeconds(5));
    assertThat(observer.last).hasSize(150);
    assertThat(observer.events).as("with the one that it is current").hasSize(151);
  }

  @Test
  void watchSurvivesLeaderCrash() {
    grow(4);
    WatchObserver ofKey = new WatchObserver(cluster.node(0), WatchTarget.key("k"));
    WatchObserver ofAll = new WatchObserver(cluster.node(0), WatchTarget.prefix(""));
    cluster.run(SOON);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as("after a merge").isTrue();
    Cluster.Node leader = nodeOf(leaderOf("k").replica.node.self());
    Cluster.Node writer = cluster.live().stream().filter(node -> node != leader).toList().get(1);
    if (leader != cluster.node(0)) {
      leader.kill();
    }
    assertThat(writer.put("k", "again")).isInstanceOf(Result.Ok.class);
    cluster.run(Duration.ofSeconds(6));
    assertThat(ofKey.value("k")).isEqualTo("again");
    assertThat(ofAll.value("k")).isEqualTo("again");
    assertThat(ofAll.resets).isZero();
  }

  /** The leader can talk to the watcher, but to none of its members, for good. */
  @Test
  void watchMovesFromDeposedLeaderToNewLeader() {
    grow(5);
    RaftGroup group = leaderOf("k");
    Cluster.Node leader = nodeOf(group.replica.node.self());
    List<Peer> members = group.replica.configuration().voters();
    Cluster.Node watcher =
        cluster.live().stream().filter(node -> !members.contains(node.peer)).findFirst().get();
    WatchObserver observer = new WatchObserver(watcher, WatchTarget.key("k"));
    cluster.run(SOON);
    for (Peer member : members) {
      if (!member.equals(leader.peer)) {
        cluster.simulation.network().cut(leader.peer.id(), member.id());
        cluster.simulation.network().cut(member.id(), leader.peer.id());
      }
    }
    assertThat(watcher.put("k", "by another")).isInstanceOf(Result.class);
    cluster.run(Duration.ofSeconds(10));
    assertThat(watcher.put("k", "and again").isOk()).as(cluster::describe).isTrue();
    cluster.run(Duration.ofSeconds(10));
    assertThat(observer.value("k")).isEqualTo("and again");
  }

  @Test
  void watchFreshnessDoesNotAdvanceWithoutLeader() {
    grow(3);
    Cluster.Node node = cluster.node(0);
    WatchObserver observer = new WatchObserver(node, WatchTarget.prefix(""));
    assertThat(observer.watch.asOf("k")).isEmpty();
    cluster.run(Duration.ofSeconds(10));
    long now = cluster.simulation.now();
    assertThat(Duration.ofNanos(now - observer.watch.asOf("k").orElseThrow()))
        .isLessThan(Duration.ofSeconds(5));
    cluster.partition(List.of(node));
    cluster.run(Duration.ofSeconds(20));
    assertThat(observer.watch.asOf("k").orElseThrow()).isLessThanOrEqualTo(now);
    cluster.heal();
    cluster.run(Duration.ofSeconds(20));
    assertThat(observer.watch.asOf("k").orElseThrow()).isGreaterThan(now);
  }

  @Test
  void watchThatMissedCollectedTombstonesIsReset() {
    grow(4);
    cluster.node(0).put("k", "v");
    cluster.node(0).put("stays", "v");
    List<Peer> members = leaderOf("k").replica.configuration().voters();
    Cluster.Node away =
        cluster.live().stream().filter(node -> !members.contains(node.peer)).findFirst().get();
    Cluster.Node here = nodeOf(members.get(0));
    WatchObserver ofAll = new WatchObserver(away, WatchTarget.prefix(""));
    WatchObserver ofKey = new WatchObserver(away, WatchTarget.key("k"));
    cluster.run(SOON);
    assertThat(ofAll.value("k")).isEqualTo("v");
    cluster.partition(List.of(away));
    cluster.run(SOON);
    assertThat(here.delete("k")).isInstanceOf(Result.Ok.class);
    cluster.run(AGE.multipliedBy(3));
    assertThat(leaderOf("k").replica.marks().purgedVersion()).isEqualTo(2);
    cluster.heal();
    cluster.run(Duration.ofSeconds(20));
    assertThat(ofAll.resets).isPositive();
    assertThat(ofAll.last).containsOnlyKeys("stays");
    assertThat(ofAll.isCurrent).isTrue();
    assertThat(ofKey.events).endsWith(deleted("k", 2));
    assertThat(here.put("k", "new").isOk()).isTrue();
    cluster.run(SOON);
    assertThat(ofKey.events).endsWith(changed("k", 3, "new"));
  }

  @Test
  void slowListenerGetsCoalescedLatestValues() {
    grow(3);
    Cluster.Node node = cluster.node(0);
    WatchObserver observer = new WatchObserver(node, WatchTarget.prefix(""));
    cluster.run(SOON);
    observer.beSlow();
    for (int i = 0; i < 300; i++) {
      cluster.node(1).put("k" + i % 3, "v" + i);
    }
    assertThat(observer.events).as("one batch at most").hasSizeLessThan(5);
    node.later(Duration.ZERO, observer::beQuickAgain);
    cluster.run(SOON);
    assertThat(observer.value("k0")).isEqualTo("v297");
    assertThat(observer.value("k1")).isEqualTo("v298");
    assertThat(observer.value("k2")).isEqualTo("v299");
    assertThat(observer.events).hasSizeLessThan(50);
  }

  @Test
  void closedWatchDeliversNoEvents() {
    grow(3);
    WatchObserver observer = new WatchObserver(cluster.node(0), WatchTarget.key("k"));
    cluster.run(SOON);
    observer.watch.close();
    cluster.node(1).put("k", "v");
    cluster.run(SOON);
    assertThat(observer.events).hasSize(2);
  }

  @Test
  void thePollsOfClosedWatchesAreNotRetried() {
    grow(3);
    long idle = messagesDuring(Duration.ofSeconds(3));
    // Enough watches that the leaders, which hold 1 024 polls per arc, refuse the rest.
    for (int round = 0; round < 10; round++) {
      List<WatchObserver> observers = new ArrayList<>();
      for (int i = 0; i < WatchClient.MAX_PREFIXES; i++) {
        observers.add(new WatchObserver(cluster.node(0), WatchTarget.prefix("p")));
      }
      cluster.run(Duration.ofMillis(150));
      observers.forEach(observer -> observer.watch.close());
    }
    cluster.run(Duration.ofMillis(2_500));

    assertThat(messagesDuring(Duration.ofSeconds(3))).isLessThan(idle + 100);
  }

  private long messagesDuring(Duration time) {
    long before = cluster.simulation.messages();
    cluster.run(time);
    return cluster.simulation.messages() - before;
  }

  @Test
  void tooManyInvalidationWatchesAreRefusedUntilOthersAreClosed() {
    grow(1);
    Records records = cluster.node(0).replication.records();
    WatchListener deaf = (events, taken) -> taken.run();
    WatchTarget further = WatchTarget.prefix("q").withoutValues();
    List<Watch> open = new ArrayList<>();
    for (int i = 0; i < WatchClient.MAX_PREFIXES; i++) {
      WatchTarget what = WatchTarget.prefix("p" + i).withoutValues();
      open.add(records.watch(what, deaf).fold(watch -> watch, failure -> null));
    }
    assertThat(open).doesNotContainNull();
    assertThat(kind(records.watch(further, deaf))).isEqualTo(Failure.Kind.OVERLOADED);
    open.get(0).close();
    open.get(0).close();
    assertThat(records.watch(further, deaf).isOk()).isTrue();
    assertThat(kind(records.watch(WatchTarget.prefix("r").withoutValues(), deaf)))
        .isEqualTo(Failure.Kind.OVERLOADED);
  }

  @Test
  void slowListenersHoldTheirShareOfTheHeapAtMostAndSmallChangesPassThem() {
    grow(1);
    Cluster.Node node = cluster.node(0);
    long share = HeapShares.WATCHES.of(node.world.maxHeapBytes());
    int size = (int) (share / 67);
    node.put("large", "x".repeat(size));
    node.put("small", "x");
    List<WatchObserver> slow = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      slow.add(new WatchObserver(node, WatchTarget.key("large")));
      slow.get(i).beSlow();
    }
    cluster.run(SOON);
    WatchObserver other = new WatchObserver(node, WatchTarget.key("small"));
    cluster.run(SOON);

    long served = slow.stream().filter(each -> each.isCurrent).count();
    assertThat(served * size).isBetween(1L, share);
    assertThat(other.value("small")).isEqualTo("x");

    node.world.after(Duration.ZERO, () -> slow.subList(0, 20).forEach(WatchObserver::beQuickAgain));
    node.world.after(Duration.ZERO, () -> slow.subList(20, 40).forEach(each -> each.watch.close()));
    cluster.run(SOON);
    assertThat(slow.stream().filter(each -> each.isCurrent).count()).isEqualTo(100);
  }

  @Test
  void rejectsWatchOfInvalidKeyOrPrefix() {
    grow(1);
    Records records = cluster.node(0).replication.records();
    WatchListener deaf = (events, taken) -> taken.run();
    assertThat(kind(records.watch(WatchTarget.key(""), deaf))).isEqualTo(Failure.Kind.INVALID);
    assertThat(kind(records.watch(WatchTarget.prefix("x".repeat(1_025)), deaf)))
        .isEqualTo(Failure.Kind.INVALID);
  }

  private static Failure.Kind kind(Result<Watch> result) {
    return result.fold(ok -> Failure.Kind.CLOSED, Failure::kind);
  }

  @Test
  void oneNodeCannotTakeAllWatchSlotsOfALeader() {
    grow(3);
    RaftGroup leader = leaderOf("k");
    List<Cluster.Node> others = new ArrayList<>(cluster.live());
    others.remove(nodeOf(leader.replica.node.self()));

    assertThat(heldOf(600, others.get(0), leader)).isEqualTo(512);
    assertThat(heldOf(600, others.get(1), leader)).isEqualTo(256);
    cluster.run(WatchHub.HOLD);
    assertThat(heldOf(600, others.get(1), leaderOf("k"))).isEqualTo(512);
  }

  /** Sends long polls for a prefix, and returns how many of them the leader holds. */
  private int heldOf(int polls, Cluster.Node sender, RaftGroup leader) {
    Id id = Id.ofKey("k");
    WatchMessage.WatchRequest poll =
        new WatchMessage.WatchRequest(
            id,
            leader.replica.range().to(),
            "p",
            false,
            false,
            leader.replica.known(),
            0,
            true,
            "",
            0);
    AskOptions once = new AskOptions(Cluster.TIMEOUT, Cluster.TIMEOUT);
    List<Object> replies = new ArrayList<>();
    for (int i = 0; i < polls; i++) {
      sender.later(
          Duration.ZERO,
          () -> sender.routing.ask(leader.replica.node.self(), poll, once, replies::add));
    }
    cluster.run(Duration.ofMillis(500));
    return polls - replies.size();
  }
}
