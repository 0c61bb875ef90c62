package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GapRecovery;
import io.kringle.IdRange;
import io.kringle.Kringle;
import io.kringle.KringleException.Kind;
import io.kringle.NodeInfo;
import io.kringle.RecoveryConsent;
import io.kringle.RingMember;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A ring with one replica per arc loses a node, and so a range of ids. */
final class LostRangesTest {
  private final VirtualRing ring = new VirtualRing(3, Map.of("replicas", 1));
  private final Kringle node = ring.node(0);

  private IdRange loseRange() {
    ring.crash(1);
    ring.run(60);
    return gaps().get(0);
  }

  private List<IdRange> gaps() {
    return ring.get(node.members().list()).gaps();
  }

  private List<Arc> unavailable(boolean acceptsRecent) {
    CompletableFuture<List<Arc>> done = new CompletableFuture<>();
    ring.stack(0).unavailableRanges(acceptsRecent, done::complete);
    return ring.get(done);
  }

  @Test
  void aGapIsDeclaredEmptyOnlyWithTheConsentToLoseRecords() {
    IdRange gap = loseRange();

    for (RecoveryConsent consent : List.of(RecoveryConsent.DRY_RUN, RecoveryConsent.LOSE_WRITES)) {
      GapRecovery found = ring.get(node.recoverGap(gap, consent));
      assertThat(found.recovered()).isFalse();
      assertThat(found.obstacles()).isEmpty();
      assertThat(found.absent())
          .extracting(RingMember::id)
          .doesNotContain(node.id(), ring.node(2).id());
      assertThat(gaps()).containsExactly(gap);
    }

    assertThat(ring.get(node.recoverGap(gap, RecoveryConsent.LOSE_RECORDS)).recovered()).isTrue();
    ring.run(10);
    assertThat(gaps()).isEmpty();
  }

  @Test
  void aRangeThatHasAReplicaIsNeverDeclaredEmpty() {
    NodeInfo.Replica arc = ring.get(node.describe()).arcs().get(0);

    GapRecovery found =
        ring.get(node.recoverGap(new IdRange(arc.from(), arc.to()), RecoveryConsent.LOSE_RECORDS));

    assertThat(found.recovered()).isFalse();
    assertThat(found.obstacles())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("the ring has no gap"),
            line -> assertThat(line).contains("has a replica of arc " + arc.number()));
  }

  @Test
  void aGapThatHasGrownSinceTheConsentIsRefused() {
    IdRange gap = loseRange();
    ring.crash(2);
    ring.run(60);

    GapRecovery found = ring.get(node.recoverGap(gap, RecoveryConsent.LOSE_RECORDS));

    assertThat(found.recovered()).isFalse();
    assertThat(found.obstacles()).anyMatch(line -> line.startsWith("the ring has no gap"));
  }

  @Test
  void aSurveyIsReusedOnlyOnRequestAndWhileItIsRecent() {
    assertThat(unavailable(true)).isEmpty();
    IdRange gap = loseRange();

    List<Arc> lost = unavailable(true);
    assertThat(lost).containsExactly(new Arc(Id.ofHex(gap.from()), Id.ofHex(gap.to())));
    assertThat(unavailable(true)).isSameAs(lost);
    assertThat(unavailable(false)).isEqualTo(lost).isNotSameAs(lost);
  }

  @Test
  void onlyAPartialBackupSkipsALostRange() {
    IdRange gap = loseRange();
    BackupService backups = node.feature(BackupService.class);
    List<IdRange> missing = new ArrayList<>();

    Optional<String> cursor = Optional.empty();
    do {
      BackupService.Page page = ring.get(backups.readAvailable(cursor, false));
      if (page.missing()) {
        missing.add(new IdRange(page.from(), page.to()));
        assertThat(ring.failure(backups.read(cursor)).kind()).isIn(Kind.UNAVAILABLE, Kind.TIMEOUT);
      }
      cursor = page.next();
    } while (cursor.isPresent());

    assertThat(missing).containsExactly(gap);
  }

  @Test
  void aClientCannotRecoverAGap() {
    IdRange all = new IdRange(Id.ZERO.toString(), Id.ZERO.toString());

    assertThat(ring.failure(ring.addClient().recoverGap(all, RecoveryConsent.LOSE_RECORDS)))
        .hasMessageContaining("recover through a member");
  }
}
