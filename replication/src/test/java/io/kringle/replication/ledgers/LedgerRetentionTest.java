package io.kringle.replication.ledgers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.StoredRetention;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ledgers without a limit on their items: how they are stored, and what bounds them. */
final class LedgerRetentionTest {
  private static final LedgerName LEDGER = LedgerName.of("news");
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Retention FORMER_DEFAULT =
      new Retention(10_000, 64 << 20, Duration.ofDays(1));

  private final Operator ring = Operator.ofRing(1);
  private final Ledgers ledgers = ring.node().replication.ledgers();

  private static LedgerHead head(long items, long bytes, Retention stored) {
    return new LedgerHead(1, 1, items, bytes, 0, stored, LedgerEpochs.NONE, LedgerHead.NOT_HELD, 0);
  }

  private Ledgers.Summary describe() {
    return Outcomes.valueOf(
        ring.node().<Ledgers.Summary>call(done -> ledgers.describe(LEDGER, Cluster.TIMEOUT, done)));
  }

  private Retention retain(Retention limits) {
    return Outcomes.valueOf(
        ring.node().<Retention>call(done -> ledgers.retain(LEDGER, limits, Cluster.TIMEOUT, done)));
  }

  private void append(int batches, int items) {
    Ledgers.NewItem item = Ledgers.NewItem.of(Bytes.utf8("item"), Optional.empty());
    for (int batch = 0; batch < batches; batch++) {
      Outcomes.valueOf(
          ring.node()
              .<Ledgers.Appended>call(done -> {
                for (int i = 1; i < items; i++) {
                  ledgers.append(LEDGER, item, Cluster.TIMEOUT, _ -> {});
                }
                ledgers.append(LEDGER, item, Cluster.TIMEOUT, done);
              }));
    }
  }

  private void pass(Duration time) {
    ring.cluster().run(time);
  }

  @Test
  void countThatNobodyChoseIsNoLimit() {
    assertThat(StoredRetention.decode(FORMER_DEFAULT)).isEqualTo(Retention.DEFAULT);
    assertThat(head(50_000, 50_000, FORMER_DEFAULT).isBeyond(1, 0, 0)).isFalse();
    assertThat(head(50_000, 50_000, new Retention(10_000, 64 << 20, WEEK)).isBeyond(1, 0, 0))
        .isFalse();
  }

  @Test
  void defaultIsSentAsOlderNodesKnowIt() {
    assertThat(StoredRetention.encode(Retention.DEFAULT)).isEqualTo(FORMER_DEFAULT);
    assertThat(LedgerHead.NONE.retention()).isEqualTo(FORMER_DEFAULT);
  }

  @Test
  void chosenLimitsAreReadBackAndApplied() {
    for (Retention limits : List.of(Retention.DEFAULT, Retention.ofAge(WEEK), FORMER_DEFAULT)) {
      assertThat(retain(limits)).isEqualTo(limits);
      assertThat(describe().retention()).isEqualTo(limits);
    }
    append(21, 500);
    assertThat(describe().first()).isEqualTo(501);
  }

  @Test
  void ageAloneKeepsAnyNumberAndSize() {
    LedgerHead head = head(5_000_000, 1L << 40, Retention.ofAge(WEEK));
    assertThat(head.isBeyond(1, 0, WEEK.toMillis())).isFalse();
    assertThat(head.isBeyond(1, 0, WEEK.toMillis() + 1)).isTrue();
  }

  @Test
  void bytesBoundALedgerOfEmptyItems() {
    long fitting = Retention.DEFAULT.bytes() / Retention.MESSAGE_OVERHEAD;
    assertThat(head(fitting, 0, LedgerHead.NONE.retention()).isBeyond(1, 0, 0)).isFalse();
    assertThat(head(fitting + 1, 0, LedgerHead.NONE.retention()).isBeyond(1, 0, 0)).isTrue();
  }

  @Test
  void neitherBacklogNorChosenLimitsYieldToALackOfSpace() {
    LedgerHead held = head(50_000, 0, LedgerHead.NONE.retention()).holding(1, 7);
    assertThat(List.of(held.isSpare(6), held.isSpare(7))).containsExactly(true, false);
    assertThat(head(50_000, 0, Retention.ofAge(WEEK)).isSpare(1)).isFalse();
  }

  @Test
  @Tag("integration")
  void defaultRetentionYieldsToALackOfSpace() {
    append(60, 500);
    assertThat(describe().first()).isEqualTo(1);

    ring.node().disk.limit(ring.node().disk.bytes() / 2);
    pass(Duration.ofSeconds(30));

    assertThat(describe().first()).isEqualTo(20_001);
  }

  @Test
  @Tag("integration")
  void readSkipsExpiredItemsWithoutReadingThemAll() {
    retain(Retention.ofAge(Duration.ofMinutes(2)));
    append(1_000, 1);
    pass(Duration.ofSeconds(90));
    append(100, 1);
    pass(Duration.ofSeconds(60));
    long before = ring.node().disk.reads();

    Ledgers.Summary summary = describe();

    assertThat(List.of(summary.firstStored(), summary.first())).containsExactly(1L, 1_001L);
    assertThat(ring.node().disk.reads() - before).isLessThan(300);
  }
}
