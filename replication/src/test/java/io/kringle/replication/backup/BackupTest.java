package io.kringle.replication.backup;

import static io.kringle.replication.protocol.Outcomes.kindOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Failure;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService.Page;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reading a backup: sections, pages and the snapshots behind them. */
final class BackupTest {
  private static final String LARGE = "x".repeat(400_000);

  private static Operator ringWithThreePages() {
    Operator ring = Operator.ofRing(1);
    List.of("a", "b", "c").forEach(key -> Outcomes.valueOf(ring.node().put(key, LARGE)));
    return ring;
  }

  private static int snapshots(Operator ring) {
    return ring.node().replication.stats().backupSnapshots();
  }

  private static void assertCoversCircle(List<Page> pages) {
    for (int i = 0; i < pages.size(); i++) {
      assertThat(pages.get(i).to()).isEqualTo(pages.get((i + 1) % pages.size()).from());
    }
  }

  @Test
  void sectionsCoverTheCircleAndHoldEachLiveRecordOnce() {
    Operator ring = Operator.ofRing(3);
    List<String> keys = ring.fill(20);
    Outcomes.valueOf(ring.node().delete(keys.get(0)));

    List<Page> pages = ring.backup();

    assertThat(pages)
        .hasSameSizeAs(ring.cluster().leaders())
        .allMatch(page -> page.first() && page.last() && !page.missing());
    assertCoversCircle(pages);
    assertThat(Operator.keys(pages)).containsExactlyInAnyOrderElementsOf(keys.subList(1, 20));
  }

  @Test
  void aSkippedRangeIsMarkedAsMissing() {
    Operator ring = Operator.ofRing(3);
    List<String> keys = ring.fill(20);
    for (Page section : ring.backup()) {
      Arc skipped = Operator.range(section);

      List<Page> pages = ring.backup(skipped);

      assertCoversCircle(pages);
      assertThat(pages).filteredOn(Page::missing).map(Operator::range).containsExactly(skipped);
      assertThat(Operator.keys(pages))
          .containsExactlyInAnyOrderElementsOf(
              keys.stream().filter(key -> !skipped.contains(Id.ofKey(key))).toList());
    }
  }

  @Test
  void laterPagesComeFromTheSnapshotOfTheFirst() {
    Operator ring = ringWithThreePages();
    Page first = Outcomes.valueOf(ring.read(Optional.empty()));
    List.of("a", "b", "c").forEach(key -> Outcomes.valueOf(ring.node().delete(key)));

    List<Page> rest = Operator.follow(cursor -> ring.read(cursor.or(first::next)));

    List<Page> pages = Stream.concat(Stream.of(first), rest.stream()).toList();
    assertThat(pages).map(Page::first).containsExactly(true, false, false);
    assertThat(pages).map(Page::last).containsExactly(false, false, true);
    assertThat(Operator.keys(pages)).containsExactlyInAnyOrder("a", "b", "c");
    assertThat(snapshots(ring)).isOne();
    ring.cluster().run(Duration.ofSeconds(6));
    assertThat(snapshots(ring)).isZero();
  }

  @Test
  void aBackupStartsAgainOnceItsSnapshotHasExpired() {
    Operator ring = ringWithThreePages();
    Page first = Outcomes.valueOf(ring.read(Optional.empty()));
    ring.cluster().run(Duration.ofSeconds(50));
    assertThat(Outcomes.valueOf(ring.read(first.next())).first()).isFalse();
    ring.cluster().run(Duration.ofSeconds(50));
    assertThat(snapshots(ring)).isOne();

    ring.cluster().run(Duration.ofSeconds(11));

    assertThat(Outcomes.valueOf(ring.read(first.next())).first()).isTrue();
    assertThat(Outcomes.valueOf(ring.read(first.next())).first())
        .as("not the new snapshot")
        .isTrue();
  }

  @Test
  void aNodeServesAtMostEightBackups() {
    Operator ring = Operator.ofRing(1);
    for (int i = 0; i < 8; i++) {
      Outcomes.valueOf(ring.read(Optional.empty()));
    }

    assertThat(kindOf(ring.read(Optional.empty()))).isEqualTo(Failure.Kind.OVERLOADED);
  }

  @Test
  void aMalformedCursorIsInvalid() {
    Operator ring = Operator.ofRing(1);

    for (String cursor : List.of("not base 64!", "AAAA")) {
      assertThat(kindOf(ring.read(Optional.of(cursor)))).isEqualTo(Failure.Kind.INVALID);
    }
  }

  @Test
  void aCorruptRecordFailsTheBackupUntilItIsRepaired() {
    Operator ring = Operator.ofRing(3);
    String key =
        ring.fill(20).stream()
            .filter(each -> isInFirstSection(ring, each))
            .findFirst()
            .orElseThrow();
    for (RaftGroup leader : ring.cluster().leaders()) {
      if (leader.replica.range().contains(Id.ZERO)) {
        ring.cluster().node(leader.replica.node.self()).disk.rot(key);
      }
    }

    assertThat(kindOf(ring.read(Optional.empty()))).isEqualTo(Failure.Kind.UNAVAILABLE);

    ring.cluster().run(Duration.ofSeconds(10));
    assertThat(Operator.keys(ring.backup())).hasSize(20).contains(key);
  }

  private static boolean isInFirstSection(Operator ring, String key) {
    return ring.cluster().leaders().stream()
        .map(leader -> leader.replica.range())
        .anyMatch(range -> range.contains(Id.ZERO) && range.contains(Id.ofKey(key)));
  }
}
