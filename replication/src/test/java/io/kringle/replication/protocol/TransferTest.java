package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.Versioned;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.LogMessage;
import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A member that the log does not reach gets every record once, whatever comes between. */
final class TransferTest {
  private static final int RECORDS = 300;
  private static final int BYTES = 1_000;
  private static final int RATE = 100_000;

  /** Sent in vain at the most, for each arc and each misfortune: a piece whose answer was lost. */
  private static final int CHUNK = 4;

  private static final ReplicationConfig CONFIG =
      LimitedTransfer.of(ReplicationConfig.DEFAULT, RATE, CHUNK * BYTES)
          .withReplaceAfter(Duration.ofSeconds(30))
          .withLog(40, 1_000_000);

  private Cluster cluster;

  private void grow(int nodes, ReplicationConfig config) {
    cluster = new Cluster(7, config);
    cluster.grow(nodes);
    settle();
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.node(0).put("key " + i, "v".repeat(BYTES))).isInstanceOf(Result.Ok.class);
    }
    settle();
  }

  private void settle() {
    assertThat(cluster.settles(Duration.ofMinutes(3))).as(cluster::describe).isTrue();
    assertThat(cluster.replicasAgree()).as(cluster::describe).isTrue();
  }

  private static long sent(Cluster.Node node) {
    return node.replication.stats().sent();
  }

  private long sent() {
    return cluster.live().stream().mapToLong(TransferTest::sent).sum();
  }

  /** Of the replicas that are being filled, the one that has most. */
  private static RaftGroup largest(Cluster.Node node) {
    return node.groups().stream()
        .filter(group -> group.replica.isInstalling())
        .max((one, other) -> Long.compare(held(one), held(other)))
        .orElseThrow();
  }

  private static long held(RaftGroup group) {
    return group
        .replica
        .node
        .storage
        .scan(group.replica.range(), Optional.empty(), Integer.MAX_VALUE)
        .size();
  }

  /** A member of all arcs comes back when the log does not reach back to it any more. */
  private Cluster.Node returnAfterTheLogWasCut(int number) {
    Cluster.Node node = cluster.node(number);
    node.kill();
    cluster.run(Duration.ofSeconds(1));
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.live().get(0).put("key " + i, "w".repeat(BYTES)))
          .isInstanceOf(Result.Ok.class);
    }
    cluster.run(Duration.ofSeconds(1));
    assertThat(sent()).isZero();
    node.restart();
    return node;
  }

  private Cluster.Node leaderOf(RaftGroup group) {
    Peer leader =
        cluster.leaders().stream()
            .filter(each -> each.replica.arc == group.replica.arc)
            .map(each -> each.replica.node.self())
            .findFirst()
            .orElseThrow();
    return cluster.live().stream()
        .filter(node -> node.peer.equals(leader))
        .findFirst()
        .orElseThrow();
  }

  private void runUntilSent(int records) {
    assertThat(cluster.run(() -> sent() >= records, Duration.ofMinutes(1))).isTrue();
  }

  private void expectAll(String value) {
    Versioned expected = new Versioned(2, Optional.of(Bytes.utf8(value.repeat(BYTES))));
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.live().get(0).get("key " + i)).isEqualTo(Result.ok(expected));
    }
  }

  @Test
  void recoveryInTheMiddleOfACopyKeepsTheOutdatedRecordsOfTheRest() {
    grow(3, CONFIG);
    Cluster.Node survivor = returnAfterTheLogWasCut(1);
    runUntilSent(RECORDS / 3);
    cluster.node(0).kill();
    cluster.node(2).kill();
    cluster.run(Duration.ofSeconds(2));

    long planned = 0;
    for (RaftGroup group : survivor.groups()) {
      Result<Recovery> result = survivor.recover(group.replica.arc, RecoveryConsent.LOSE_RECORDS);
      planned += ((Result.Ok<Recovery>) result).value().arc().records();
    }

    assertThat(planned).isEqualTo(RECORDS);
    Stream<Result<Versioned>> found =
        IntStream.range(0, RECORDS).mapToObj(i -> survivor.get("key " + i));
    assertThat(found).containsOnly(stored(1, "v"), stored(2, "w"));
  }

  private static Result<Versioned> stored(long version, String value) {
    return Result.ok(new Versioned(version, Optional.of(Bytes.utf8(value.repeat(BYTES)))));
  }

  @Test
  void copyRemovesRecordsThatWereDeletedMeanwhile() {
    grow(3, CONFIG.withTombstoneAge(Duration.ofSeconds(1)).withReplaceAfter(Duration.ofHours(1)));
    for (int i = RECORDS; i < 5 * RECORDS; i++) {
      assertThat(cluster.node(0).put("key " + i, "v".repeat(4 * BYTES)).isOk()).isTrue();
    }
    settle();
    Cluster.Node away = cluster.node(1);
    away.kill();
    for (int i = 3; i < 5 * RECORDS; i++) {
      assertThat(cluster.node(0).delete("key " + i).isOk()).isTrue();
    }
    assertThat(cluster.run(() -> cluster.node(0).disk.records() == 3, Duration.ofMinutes(30)))
        .isTrue();

    away.restart();
    settle();

    assertThat(away.disk.records()).isEqualTo(3);
  }

  /** How many records it takes where nothing comes between. */
  private long undisturbed(ReplicationConfig config) {
    grow(3, config);
    returnAfterTheLogWasCut(1);
    settle();
    assertThat(sent()).isGreaterThan(RECORDS * 3 / 4);
    return sent();
  }

  private static boolean isInstalling(Cluster.Node node) {
    return node.groups().stream().anyMatch(group -> group.replica.isInstalling());
  }

  @Test
  void snapshotTransferRespectsRateLimit() {
    grow(3, slowly(10_000));
    returnAfterTheLogWasCut(1);
    long begin = cluster.simulation.now();
    settle();
    Duration took = Duration.ofNanos(cluster.simulation.now() - begin);
    assertThat(took).as("two leaders, 300 kB").isGreaterThan(Duration.ofSeconds(14));
    expectAll("w");
  }

  private static ReplicationConfig slowly(int rate) {
    return LimitedTransfer.of(CONFIG, rate, CHUNK * BYTES);
  }

  /** Of the two that are left, only the one without records knows that the split is committed. */
  @Test
  void newLeaderLearnsOfCommittedSplitFromSnapshotReceiver() {
    grow(3, CONFIG);
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    cluster.lost = SnapshotMessage.Chunk.class::isInstance;
    assertThat(cluster.run(() -> isInstalling(receiver), Duration.ofMinutes(1))).isTrue();
    RaftGroup filling = largest(receiver);
    long arc = filling.replica.arc;
    Cluster.Node leader = leaderOf(filling);
    RaftGroup led = leader.replication.groups.byArc().get(arc);
    long split = led.replica.log.last() + 1;
    cluster.lost =
        cluster.lost.or(message ->
            message instanceof LogMessage.Append append
                && append.arc() == arc
                && append.commit() >= split
                && append.previous() >= split);
    Entry entry = new Entry.Split(led.replica.term(), led.replica.range().from().next());
    leader.later(Duration.ZERO, () -> led.leadership().orElseThrow().change(entry));
    assertThat(cluster.run(() -> filling.replica.applied() >= split, Duration.ofMinutes(1)))
        .isTrue();

    leader.kill();
    cluster.lost = message -> false;

    assertThat(cluster.run(() -> !isInstalling(receiver), Duration.ofMinutes(1))).isTrue();
    expectAll("w");
  }

  @Test
  void newLeaderResumesSnapshotTransferOfKilledLeader() {
    long undisturbed = undisturbed(CONFIG);
    grow(3, CONFIG);
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    runUntilSent(RECORDS / 2);
    RaftGroup filling = largest(receiver);
    assertThat(held(filling)).isGreaterThan(RECORDS / 6);
    Cluster.Node leader = leaderOf(filling);
    long sentByTheDead = sent(leader);
    leader.kill();
    assertThat(cluster.run(() -> !isInstalling(receiver), Duration.ofMinutes(1))).isTrue();
    assertThat(sentByTheDead + sent())
        .as("records sent")
        .isBetween(undisturbed, undisturbed + 3L * CHUNK);
    leader.restart();
    settle();
    expectAll("w");
  }

  @Test
  void snapshotTransferResumesAfterReceiverRestarts() {
    long undisturbed = undisturbed(CONFIG);
    grow(3, CONFIG);
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    for (int sent : List.of(RECORDS / 4, RECORDS / 2, 3 * RECORDS / 4)) {
      runUntilSent(sent);
      assertThat(isInstalling(receiver)).isTrue();
      receiver.kill();
      cluster.run(Duration.ofSeconds(2));
      receiver.restart();
    }
    settle();
    assertThat(sent()).as("records sent").isBetween(undisturbed, undisturbed + 3L * 4 * CHUNK);
    expectAll("w");
  }

  /** Its answers to reads are none to the piece that its disk had no room for. */
  @Test
  void snapshotTransferResumesAfterFullDiskDespiteConcurrentReads() {
    grow(3, CONFIG);
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    runUntilSent(RECORDS / 4);
    cluster.node(2).kill();
    receiver.disk.level(SpaceLevel.FULL);
    cluster.run(Duration.ofSeconds(3));
    receiver.disk.level(SpaceLevel.OK);
    for (int i = 0; i < 1_000 && isInstalling(receiver); i++) {
      cluster.node(0).read("key " + i % RECORDS, Duration.ofSeconds(5));
      cluster.run(Duration.ofMillis(20));
    }
    assertThat(isInstalling(receiver)).isFalse();
    expectAll("w");
  }

  @Test
  void snapshotTransferToNewNodeResumesAfterItsRestart() {
    grow(3, CONFIG);
    cluster.add();
    cluster.run(Duration.ofSeconds(1));
    settle();
    long undisturbed = sent();
    assertThat(undisturbed).isGreaterThan(RECORDS / 2);

    grow(3, CONFIG);
    Cluster.Node newcomer = cluster.add();
    Duration limit = Duration.ofMinutes(1);
    assertThat(cluster.run(() -> largestHeld(newcomer) > RECORDS / 6, limit)).isTrue();
    assertThat(isInstalling(newcomer)).isTrue();
    newcomer.kill();
    cluster.run(Duration.ofSeconds(3));
    newcomer.restart();
    settle();
    assertThat(sent()).as("records sent").isBetween(undisturbed, undisturbed + 4L * CHUNK);
  }

  private static long largestHeld(Cluster.Node node) {
    return node.groups().stream()
        .filter(group -> group.replica.isInstalling())
        .mapToLong(TransferTest::held)
        .max()
        .orElse(0);
  }

  @Test
  void followerRetainsLogNeededToResumeSnapshotTransfer() {
    grow(4, slowly(5_000));
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    runUntilSent(20);
    RaftGroup filling = largest(receiver);
    long begun = filling.replica.log.base();
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.node(0).put("small " + i, "s")).isInstanceOf(Result.Ok.class);
    }
    assertThat(filling.replica.isInstalling()).isTrue();
    Cluster.Node leader = leaderOf(filling);
    RaftGroup next = follower(filling, leader);
    assertThat(next.replica.applied() - begun).as("more than a log keeps").isGreaterThan(40);
    assertThat(next.replica.log.base()).isLessThanOrEqualTo(begun);

    leader.kill();
    Duration limit = Duration.ofMinutes(2);
    assertThat(cluster.run(() -> !filling.replica.isInstalling(), limit))
        .as(cluster::describe)
        .isTrue();
    assertThat(filling.replica.log.base()).as("not begun anew").isEqualTo(begun);
    leader.restart();
    settle();
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.node(0).put("small " + i, "t")).isInstanceOf(Result.Ok.class);
    }
    assertThat(next.replica.log.base()).as("and is cut in the end").isGreaterThan(begun);
  }

  private RaftGroup follower(RaftGroup filling, Cluster.Node leader) {
    return cluster.live().stream()
        .filter(node -> !node.equals(leader))
        .flatMap(node -> node.groups().stream())
        .filter(group -> group.replica.arc == filling.replica.arc && !group.replica.isInstalling())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void transferRestartsAndCompletesWhenRetainedLogExceedsLimit() {
    ReplicationConfig config = slowly(10_000).withLog(40, 1_000);
    grow(3, config);
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    runUntilSent(RECORDS / 4);
    RaftGroup filling = largest(receiver);
    long begun = filling.replica.log.base();
    for (int i = 0; i < RECORDS; i++) {
      assertThat(cluster.node(0).put("key " + i, "x".repeat(BYTES))).isInstanceOf(Result.Ok.class);
    }
    settle();
    assertThat(filling.replica.log.base()).isGreaterThan(begun);
    assertThat(sent()).isGreaterThan(RECORDS + RECORDS / 8);
  }

  /** Crashes a member of arcs that are far larger than their logs. */
  private Cluster.Node crashInLargeRing() {
    grow(3, CONFIG.withLog(4, 1_000_000));
    cluster.all().forEach(node -> node.disk.reportSize());
    cluster.node(1).kill();
    cluster.run(Duration.ofSeconds(1));
    return cluster.node(1);
  }

  private void overwrite(int writes) {
    for (int i = 0; i < writes; i++) {
      assertThat(cluster.node(0).put("key " + i % RECORDS, "w".repeat(BYTES)))
          .isInstanceOf(Result.Ok.class);
    }
  }

  private long recordsSentOnReturn(Cluster.Node crashed) {
    crashed.restart();
    settle();
    return sent();
  }

  @Test
  void crashedMemberOfLargeArcCatchesUpFromLog() {
    Cluster.Node crashed = crashInLargeRing();
    overwrite(RECORDS / 3);

    assertThat(recordsSentOnReturn(crashed)).isZero();
    cluster.run(Duration.ofSeconds(1));
    assertThat(cluster.node(0).groups())
        .as("the log is cut without further writes")
        .allMatch(group -> group.replica.log.last() - group.replica.log.base() < 10);
  }

  /**
   * The other members split the arc of a dead one, once they no longer expect it back. It returns
   * slowly, so that it is offered a snapshot of the new half before it has applied the split.
   */
  private void returnAfterSplit(Predicate<Object> isLost) {
    Cluster.Node crashed = crashInLargeRing();
    int arcs = cluster.leaders().size();
    overwrite(RECORDS / 10);
    cluster.run(CONFIG.replaceAfter().plusSeconds(5));
    assertThat(cluster.leaders()).hasSizeGreaterThan(arcs);
    overwrite(RECORDS / 5);

    crashed.restart();
    cluster.lost =
        message ->
            isLost.test(message)
                || (message instanceof LogMessage.Append append && !append.entries().isEmpty());
    cluster.run(Duration.ofSeconds(3));
    cluster.lost = isLost::test;
    settle();
  }

  @Test
  void crashedMemberCatchesUpFromLogAfterItsArcWasSplit() {
    returnAfterSplit(message -> false);

    assertThat(sent()).isZero();
  }

  @Test
  void repeatedOfferDoesNotOvertakeTheRequestForTheLog() {
    AtomicBoolean hasAsked = new AtomicBoolean();
    AtomicLong offeredArc = new AtomicLong();
    AtomicLong laterOffers = new AtomicLong();
    returnAfterSplit(message -> {
      if (message instanceof SnapshotMessage.InstallSnapshot offer) {
        offeredArc.set(offer.arc());
        laterOffers.addAndGet(hasAsked.get() ? 1 : 0);
      }
      boolean isRequest =
          message instanceof LogMessage.AppendReply reply
              && reply.arc() == offeredArc.get()
              && !reply.accepted()
              && reply.index() != LogMessage.AppendReply.NOTHING;
      hasAsked.compareAndSet(false, isRequest);
      return isRequest && laterOffers.get() < 2;
    });

    assertThat(laterOffers).hasValueGreaterThanOrEqualTo(2);
    assertThat(sent()).isZero();
  }

  @Test
  void returningMemberIsNotReadyUntilItHasTheLog() {
    grow(3, ReplicationConfig.DEFAULT);
    Cluster.Node crashed = cluster.node(1);
    crashed.kill();
    cluster.run(Duration.ofSeconds(1));
    for (int i = 0; i < 12; i++) {
      assertThat(cluster.node(0).put("key 0", i + "w".repeat(250_000)))
          .isInstanceOf(Result.Ok.class);
    }
    Id id = Id.ofKey("key 0");
    long missed = commitAt(cluster.node(0), id);

    cluster.lost =
        message ->
            message instanceof LogMessage.Append append
                && append.previous() > missed - 5
                && append.entries().stream().anyMatch(entry -> entry.size() > 200_000);

    crashed.restart();

    BooleanSupplier isReady = crashed.replication::hasInitialReplicas;
    assertThat(cluster.run(isReady, Duration.ofMinutes(2))).isFalse();
    cluster.lost = message -> false;
    assertThat(cluster.run(isReady, Duration.ofSeconds(10))).isTrue();
    assertThat(commitAt(crashed, id)).isGreaterThanOrEqualTo(missed);
  }

  private static long commitAt(Cluster.Node node, Id id) {
    return node.groups().stream()
        .filter(group -> group.replica.range().contains(id))
        .mapToLong(group -> group.replica.commit())
        .sum();
  }

  @Test
  void stopReportsRiskWhileAnotherVoterIsCatchingUp() {
    grow(3, slowly(1_000));
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    runUntilSent(1);
    Handover handover = cluster.node(0).replication.handover();
    AtomicBoolean isPrepared = new AtomicBoolean();

    cluster.node(0).later(Duration.ZERO, () -> handover.prepareRestart(() -> isPrepared.set(true)));

    assertThat(cluster.run(isPrepared::get, Duration.ofMinutes(1))).isTrue();
    assertThat(isInstalling(receiver)).isTrue();
    assertThat(handover.stopRisks(false))
        .singleElement()
        .asString()
        .contains("no up-to-date majority");
  }

  @Test
  void logForCrashedMemberDoesNotOutgrowArc() {
    Cluster.Node crashed = crashInLargeRing();
    overwrite(3 * RECORDS);

    assertThat(recordsSentOnReturn(crashed)).isPositive();
  }

  @Test
  void logForCrashedMemberIsDiscardedAfterKeepPlace() {
    Cluster.Node crashed = crashInLargeRing();
    overwrite(RECORDS / 6);
    cluster.run(CONFIG.stop().keepPlace());
    overwrite(RECORDS / 6);

    assertThat(recordsSentOnReturn(crashed)).isPositive();
  }

  /** The writes during the transfer are less than the data, but far more than 64 logs. */
  @Test
  void transferOfLargeArcCompletesUnderSteadyWrites() {
    grow(3, slowly(10_000).withLog(40, 100));
    Cluster.Node receiver = returnAfterTheLogWasCut(1);
    cluster.all().forEach(node -> node.disk.reportSize());
    runUntilSent(1);
    for (int i = 0; i < RECORDS && isInstalling(receiver); i++) {
      assertThat(cluster.node(0).put("key " + i, "x".repeat(BYTES))).isInstanceOf(Result.Ok.class);
      cluster.run(Duration.ofMillis(400));
    }

    assertThat(isInstalling(receiver)).isFalse();
    assertThat(sent()).as("records sent").isLessThanOrEqualTo(RECORDS + 3L * CHUNK);
  }

  @Test
  void healthShowsProgressAndTimeLeft() {
    grow(3, CONFIG);
    returnAfterTheLogWasCut(2);
    BooleanSupplier isShown =
        () ->
            cluster.live().stream()
                .flatMap(node -> node.replication.arcHealth().stream())
                .flatMap(health -> health.problems().stream())
                .anyMatch(text ->
                    text.matches(".* is catching up \\([3-7]\\d % copied, about [1-4] s left\\)"));

    assertThat(cluster.run(isShown, Duration.ofSeconds(30))).isTrue();
  }
}
