package io.kringle.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.backup.BackupMessage;
import io.kringle.replication.watches.WatchObserver;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What clients and operators see after a recovery has lost acknowledged writes. */
final class LostWritesTest {
  private static final String KEY = "key 0";
  private static final Duration WHILE = Duration.ofSeconds(10);

  private final Operator ring =
      Operator.ofRing(4, ReplicationConfig.DEFAULT.withReplaceAfter(Duration.ofHours(1)));
  private final Cluster cluster = ring.cluster();

  private List<Peer> voters() {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(Id.ofKey(KEY)))
        .findFirst()
        .orElseThrow()
        .replica
        .configuration()
        .voters();
  }

  /** Returns the node that has no replica of the key. */
  private Cluster.Node outsider() {
    List<Peer> voters = voters();
    return cluster.live().stream().filter(node -> !voters.contains(node.peer)).findFirst().get();
  }

  private static long put(Cluster.Node node, String value) {
    return ((WriteOutcome.Written) Outcomes.valueOf(node.put(KEY, value))).version();
  }

  /** Writes the key, recovers it from a replica that has missed that, and returns the version. */
  private long loseWrite() {
    List<Cluster.Node> replicas = voters().stream().map(cluster::node).toList();
    replicas.get(0).kill();
    cluster.run(WHILE);
    long lost = put(replicas.get(1), "lost");
    cluster.run(WHILE);
    replicas.get(1).kill();
    replicas.get(2).kill();
    replicas.get(0).restart();
    recoverAll();
    return lost;
  }

  private void recoverAll() {
    cluster.run(WHILE);
    for (Cluster.Node node : cluster.live()) {
      for (RaftGroup group : node.groups()) {
        node.recover(group.replica.arc, RecoveryConsent.LOSE_WRITES);
      }
    }
    cluster.run(WHILE);
  }

  private long arcsWithPossibleLoss() {
    return cluster.live().stream().mapToLong(node -> node.replication.arcsWithPossibleLoss()).sum();
  }

  private void dismissLoss() {
    assertThat(Outcomes.valueOf(ring.node().<Boolean>call(ring.backups()::dismissLoss))).isTrue();
  }

  @Test
  void versionsExceedThoseThatWereLost() {
    put(ring.node(), "kept");

    long lost = loseWrite();

    assertThat(ring.get(KEY).version()).isLessThan(lost);
    assertThat(put(ring.node(), "new")).isGreaterThan(lost);
  }

  @Test
  void keyWhoseCreationWasLostGetsAHigherVersion() {
    long lost = loseWrite();

    assertThat(put(ring.node(), "new")).isGreaterThan(lost);
  }

  @Test
  void expiryDoesNotReuseALostVersion() {
    ring.putExpiring(KEY, Duration.ofMinutes(2));
    long lost = loseWrite();

    cluster.run(Duration.ofMinutes(3));

    assertThat(Outcomes.valueOf(ring.node().put(KEY, WriteCondition.version(lost), "stale")))
        .isInstanceOf(WriteOutcome.Conflict.class);
  }

  @Test
  void versionsExceedThoseLostAfterAMergeFromAnotherRing() {
    Operator other = Operator.ofUnrelatedNode();
    other.fill(1);
    ring.writeAll(Optional.of(""), other.backup());

    long lost = loseWrite();

    assertThat(put(ring.node(), "new")).isGreaterThan(lost);
  }

  @Test
  void backupsCarryTheSkippedVersions() {
    loseWrite();
    List<Page> pages = ring.backup();
    long later = put(ring.node(), "new");

    assertThat(pages)
        .map(page -> (BackupMessage.Content) Cluster.codec().decode(page.content()))
        .anyMatch(content -> content.version() == later - 1);
  }

  @Test
  void watchersReturnToTheRecoveredStateAndMissNothingNew() {
    put(ring.node(), "kept");
    List<WatchObserver> observers =
        List.of(
            new WatchObserver(outsider(), WatchTarget.key(KEY)),
            new WatchObserver(outsider(), WatchTarget.prefix("key")));

    loseWrite();
    cluster.run(Duration.ofSeconds(30));

    assertThat(observers).map(each -> each.value(KEY)).containsOnly("kept");
    put(ring.node(), "new");
    cluster.run(WHILE);
    assertThat(observers).map(each -> each.value(KEY)).containsOnly("new");
  }

  @Test
  void possibleLossOutlastsSplitsAndRestartsUntilItIsDismissed() {
    assertThat(arcsWithPossibleLoss()).isZero();
    loseWrite();
    long recovered = arcsWithPossibleLoss();
    assertThat(recovered).isPositive();

    cluster.grow(6);
    cluster.run(Duration.ofMinutes(1));
    restartLiveNodes();
    assertThat(arcsWithPossibleLoss()).isGreaterThan(recovered);

    dismissLoss();
    assertThat(arcsWithPossibleLoss()).isZero();
    restartLiveNodes();
    assertThat(arcsWithPossibleLoss()).isZero();
  }

  private void restartLiveNodes() {
    List<Cluster.Node> nodes = cluster.live();
    nodes.forEach(Cluster.Node::kill);
    nodes.forEach(Cluster.Node::restart);
    cluster.run(Duration.ofSeconds(30));
  }

  @Test
  void lateCopyOfADismissalDoesNotHideALaterLoss() {
    loseWrite();
    Id id = Id.ofKey(KEY);
    long first = remainingLoss(new BackupMessage.DismissLoss(id, 0));
    assertThat(remainingLoss(new BackupMessage.DismissLoss(id, first))).isZero();
    cluster.add();
    cluster.run(Duration.ofMinutes(1));

    loseWrite();

    assertThat(remainingLoss(new BackupMessage.DismissLoss(id, first))).isGreaterThan(first);
  }

  private long remainingLoss(BackupMessage.DismissLoss request) {
    return ((BackupMessage.RemainingLoss) ring.node().askLeader(request.at(), request)).loss();
  }
}
