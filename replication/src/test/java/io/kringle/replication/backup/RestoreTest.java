package io.kringle.replication.backup;

import static io.kringle.replication.protocol.Operator.PLAN;
import static io.kringle.replication.protocol.Outcomes.failureOf;
import static io.kringle.replication.protocol.Outcomes.kindOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.ArcHealth;
import io.kringle.replication.Edit;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import io.kringle.spi.BackupService.Page;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restoring a backup into a new ring, and merging records into a ring in use. */
final class RestoreTest {
  private static final RestorePlan OTHER = RestorePlan.skipping(16, 2, 0, 0);
  private static final LedgerName LEDGER = LedgerName.of("news");
  private static final String TOKEN = Names.INTERNAL + "token";

  private final Operator source = Operator.ofRing(1);

  private static void assertRefused(Result<?> result, String reason) {
    assertThat(kindOf(result)).isEqualTo(Failure.Kind.REFUSED);
    assertThat(failureOf(result).message()).contains(reason);
  }

  @Test
  void recordsSpreadOverTheArcsOfTheNewRingWithHigherVersions() {
    List<String> keys = source.fill(20);
    Operator target = Operator.ofRing(3);

    assertThat(target.restore(source.backup())).isEqualTo(20);

    for (String key : keys) {
      assertThat(target.get(key))
          .isEqualTo(new Versioned(PLAN.versionBase(), Optional.of(Bytes.utf8(key))));
    }
    assertThat(Outcomes.valueOf(target.node().put("new", "value")))
        .isEqualTo(new WriteOutcome.Written(PLAN.versionBase() + 1, true));
    target.settle();
    assertThat(target.cluster().replicasAgree()).isTrue();
  }

  @Test
  void timeToLiveCountsFromTheBackup() {
    source.putExpiring("expiring", Duration.ofSeconds(60));
    source.cluster().run(Duration.ofSeconds(20));
    Operator target = Operator.ofRing(1);
    target.cluster().run(Duration.ofSeconds(30));

    target.restore(source.backup());

    assertThat(target.get("expiring").timeToLive().orElseThrow())
        .isBetween(Duration.ofSeconds(29), Duration.ofSeconds(31));
  }

  @Test
  void theFenceOfADeletedRecordIsRestored() {
    Outcomes.valueOf(source.apply(Write.of("guarded", new Edit.RaiseFence()).guardedBy(7)));
    Operator target = Operator.ofRing(1);

    assertThat(target.restore(source.backup())).isZero();

    assertThat(target.get("guarded").fence()).isEqualTo(7);
    assertThat(target.get("guarded").value()).isEmpty();
  }

  @Test
  void ledgersKeepTheirItemsAndContinueTheirNumbers() {
    List<LedgerName> ledgers = List.of(LEDGER, LedgerName.of("news", "sport"));
    for (LedgerName ledger : ledgers) {
      List.of("one", "two").forEach(item -> source.append(ledger, item));
    }
    source.fill(3);
    Operator target = Operator.ofUnrelatedNode();

    target.restore(source.backup());

    for (LedgerName ledger : ledgers) {
      assertThat(target.read(ledger).items()).hasSize(2).isEqualTo(source.read(ledger).items());
      assertThat(target.append(ledger, "three")).isEqualTo(3);
    }
  }

  @ParameterizedTest(name = "without row {0}")
  @ValueSource(ints = {0, 1, 2, 3})
  void aLedgerWithAGapKeepsTheRingClosedUntilItIsComplete(int missing) {
    List.of("one", "two", "three").forEach(item -> source.append(LEDGER, item));
    List<Row> rows = new ArrayList<>(Operator.rows(source.backup()));
    Row withheld = rows.remove(missing);
    Operator target = Operator.ofRing(1);
    Outcomes.valueOf(target.begin(PLAN));
    Outcomes.valueOf(target.write(rows));

    assertThat(failureOf(target.finish(PLAN)).message()).contains(LEDGER.id() + " are incomplete");
    assertThat(target.node().replication.stats().restoring()).isOne();

    Outcomes.valueOf(target.write(List.of(withheld)));
    Outcomes.valueOf(target.finish(PLAN));
    assertThat(target.read(LEDGER).items()).hasSize(3);
  }

  @Test
  void theRingIsClosedToClientsUntilTheRestoreIsFinished() {
    Operator target = Operator.ofRing(3);
    Outcomes.valueOf(target.begin(PLAN));
    target.settle();

    assertThat(target.node().put("key", "value").isOk()).isFalse();
    assertThat(target.node().get("key").isOk()).isFalse();
    assertThat(target.node().replication.arcHealth())
        .map(ArcHealth::state)
        .containsOnly(ArcHealth.State.UNAVAILABLE);

    Outcomes.valueOf(target.finish(PLAN));
    assertThat(target.get("key")).isEqualTo(Versioned.NEVER);
  }

  @Test
  void onlyTheSameRestoreMayBeRepeated() {
    Outcomes.valueOf(source.begin(PLAN));
    assertThat(source.begin(PLAN)).isEqualTo(Result.ok(true));
    assertRefused(source.begin(OTHER), "is unfinished");

    Outcomes.valueOf(source.finish(PLAN));

    assertThat(source.begin(PLAN)).as("no page remains").isEqualTo(Result.ok(false));
    assertRefused(source.begin(OTHER), "restored from another backup");
  }

  @Test
  void stepsOutOfTurnAreRefused() {
    source.fill(1);
    byte[] page = source.backup().get(0).content();
    Operator target = Operator.ofRing(1);

    assertRefused(target.write(Optional.empty(), page), "has not begun");
    assertRefused(target.finish(PLAN), "has not begun");
    Outcomes.valueOf(target.begin(PLAN));
    assertRefused(target.write(Optional.of("key"), page), "a restore is unfinished");
    Outcomes.valueOf(target.finish(PLAN));
    assertRefused(target.write(Optional.empty(), page), "already finished");
  }

  @Test
  void aRingWithDataRefusesARestoreAndStaysOpen() {
    Operator target = Operator.ofRing(3);
    Outcomes.valueOf(target.node().put("precious", "value"));
    source.append(LEDGER, "item");

    assertRefused(target.begin(PLAN), "precious");
    assertRefused(source.begin(PLAN), "topics, queues");

    assertThat(target.fill(10)).allMatch(key -> target.get(key).value().isPresent());
  }

  @Test
  void tokensAndDeletedKeysDoNotCountAsData() {
    Outcomes.valueOf(source.node().put(TOKEN, "secret"));
    Outcomes.valueOf(source.node().put("deleted", "value"));
    Outcomes.valueOf(source.node().delete("deleted"));

    assertThat(source.begin(PLAN)).isEqualTo(Result.ok(true));
  }

  @Test
  void aPageThatCannotBeDecodedIsInvalid() {
    Outcomes.valueOf(source.begin(PLAN));

    assertThat(kindOf(source.write(Optional.empty(), new byte[] {1, 2, 3})))
        .isEqualTo(Failure.Kind.INVALID);
  }

  @Test
  void aMergeWritesOnlyThePrefixAndNeverLowersAVersion() {
    List.of("a/1", "a/2", "b/1").forEach(key -> Outcomes.valueOf(source.node().put(key, "old")));
    source.append(LEDGER, "item");
    List<Page> pages = source.backup();
    List.of("a/1", "b/1").forEach(key -> Outcomes.valueOf(source.node().put(key, "new")));
    Outcomes.valueOf(source.node().delete("a/2"));

    assertThat(source.writeAll(Optional.of("a/"), pages)).isEqualTo(2);

    assertThat(source.get("a/1").value()).contains(Bytes.utf8("old"));
    assertThat(source.get("a/2").value()).contains(Bytes.utf8("old"));
    assertThat(source.get("b/1").value()).contains(Bytes.utf8("new"));
    long version = source.get("a/1").version();
    source.writeAll(Optional.of("a/"), pages);
    assertThat(source.get("a/1").version()).isGreaterThan(version);
  }

  @Test
  void mergeSkipsVersionsOnlyInARingThatIsBehindTheBackup() {
    source.fill(1);
    List<Page> pages = source.backup();
    Operator other = Operator.ofUnrelatedNode();
    other.writeAll(Optional.of(""), pages);
    source.writeAll(Optional.of(""), pages);
    List.of(source, other).forEach(ring -> Outcomes.valueOf(ring.node().put("key 0", "later")));

    assertThat(source.get("key 0").version()).as("skips no epoch").isEqualTo(3);
    assertThat(other.get("key 0").version()).isGreaterThan(PLAN.versionBase());
  }

  @Test
  void aMergeBringsTokensBackOnlyIfThePrefixNamesThem() {
    Outcomes.valueOf(source.node().put(TOKEN, "secret"));
    source.fill(2);
    List<Page> pages = source.backup();
    Outcomes.valueOf(source.node().delete(TOKEN));

    assertThat(source.writeAll(Optional.of(""), pages)).isEqualTo(2);
    assertThat(source.get(TOKEN).value()).isEmpty();

    assertThat(source.writeAll(Optional.of(Names.INTERNAL), pages)).isOne();
    assertThat(source.get(TOKEN).value()).isPresent();
  }

  @Test
  void aMergeNeitherRevivesExpiredRecordsNorShortensALife() {
    source.putExpiring("expired", Duration.ofSeconds(5));
    source.putExpiring("permanent", Duration.ofMinutes(1));
    source.putExpiring("extended", Duration.ofMinutes(1));
    List<Page> pages = source.backup();
    Outcomes.valueOf(source.node().put("permanent", "new"));
    source.putExpiring("extended", Duration.ofHours(1));
    source.cluster().run(Duration.ofSeconds(10));

    assertThat(source.writeAll(Optional.of(""), pages)).isEqualTo(2);

    assertThat(source.get("expired").value()).isEmpty();
    assertThat(source.get("permanent").timeToLive()).isEmpty();
    assertThat(source.get("extended").timeToLive().orElseThrow())
        .isGreaterThan(Duration.ofMinutes(59));
  }
}
