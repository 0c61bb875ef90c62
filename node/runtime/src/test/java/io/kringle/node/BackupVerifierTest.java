package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.IdRange;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.backup.BackupRows;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.spi.RestorePlan;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A backup is accepted only if it is complete and in order. */
final class BackupVerifierTest {
  private static final Codec CODEC = new KryoCodec(Schemas.all());
  private static final Id LOW = Id.ofHex("4".repeat(40));
  private static final Id HIGH = Id.ofHex("c".repeat(40));
  private static final List<String> KEYS =
      Stream.of("a", "b", "c").sorted(Comparator.comparing(Id::ofKey)).toList();

  private final BackupVerifier verifier = new BackupVerifier();

  private static Row record(int rank, long version, Optional<Bytes> value) {
    return new Row(
        KEYS.get(rank),
        new StoredState(
            0,
            0,
            version,
            value,
            0,
            0,
            List.of(),
            0,
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty(),
            List.of()));
  }

  private static Row record(int rank) {
    return record(rank, 1, Optional.of(Bytes.utf8("value")));
  }

  private static Row head(long first, long last) {
    LedgerHead none = LedgerHead.NONE;
    return new Row(
        StorageKeys.ofLedger(LOW),
        new LedgerHead(
            0, first, last, 0, 0, none.retention(), none.epochs(), LedgerHead.NOT_HELD, 0));
  }

  private static Row messages(Id ledger, long first, int count) {
    return new Row(
        StorageKeys.ofItem(ledger, first),
        new LedgerItems(
            0,
            first,
            Collections.nCopies(count, new OpId(1, 1)),
            0,
            0,
            0,
            Collections.nCopies(count, Bytes.utf8("m")),
            Optional.empty()));
  }

  private static Row item(String key) {
    return new Row(
        StorageKeys.ofCollectionItem(HIGH, key),
        new Stored.CollectionItem(0, Bytes.of(new byte[] {0})));
  }

  private static byte[] page(Row... rows) {
    return CODEC.encode(new Content(0, 0, 0, 0, List.of(rows)));
  }

  private void section(Arc range, Row... rows) {
    verifier.startSection(range);
    verifier.page(page(rows));
    verifier.finishSection();
  }

  private void assertRejected(String fault, Arc range, Row... rows) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> section(range, rows))
        .withMessageContaining(fault);
  }

  @Test
  void countsTheMessagesAndItemsOfAllSections() {
    section(new Arc(LOW, HIGH), head(3, 7), messages(LOW, 3, 2), messages(LOW, 5, 3));
    section(new Arc(HIGH, LOW), BackupRows.clock(HIGH, 0), item("a"), item("b"));

    assertThat(verifier.finish()).isEqualTo(new BackupVerifier.Counts(0, 5, 2));
    assertThat(verifier.missing()).isEmpty();
    assertThat(verifier.blobs()).isEmpty();
  }

  @Test
  void countsNeitherDeletedRecordsNorAReplacedSection() {
    verifier.startSection(Arc.CIRCLE);
    verifier.page(page(record(0), record(1)));

    section(Arc.CIRCLE, record(0), record(1, 1, Optional.empty()), record(2));

    assertThat(verifier.finish()).isEqualTo(new BackupVerifier.Counts(2, 0, 0));
  }

  @Test
  void sectionsMustCoverEveryIdExactlyOnce() {
    assertThatIllegalArgumentException()
        .isThrownBy(verifier::finish)
        .withMessageContaining("whole ring");
    section(new Arc(LOW, HIGH));
    assertThatIllegalArgumentException()
        .isThrownBy(verifier::finish)
        .withMessageContaining("whole ring");

    assertRejected("overlap or leave a gap", new Arc(HIGH.next(), LOW));
    assertRejected("overlap or leave a gap", new Arc(HIGH, LOW.next()));
    section(new Arc(HIGH, LOW));
    assertRejected("overlap or leave a gap", new Arc(LOW, HIGH));
  }

  @Test
  void aSkippedSectionIsReportedAsMissing() {
    section(new Arc(LOW, HIGH));
    verifier.skipSection(new Arc(HIGH, LOW));

    assertThat(verifier.finish()).isEqualTo(new BackupVerifier.Counts(0, 0, 0));
    assertThat(verifier.missing()).containsExactly(new IdRange(HIGH.toString(), LOW.toString()));
  }

  @Test
  void rejectsRowsThatAreSwappedRepeatedOrOutsideTheirSection() {
    assertRejected("out of order", Arc.CIRCLE, record(1), record(0));
    assertRejected("out of order", Arc.CIRCLE, record(0), record(0));
    assertRejected("out of order", Arc.CIRCLE, BackupRows.clock(HIGH, 0), item("b"), item("a"));
    assertRejected("out of order", new Arc(Id.ZERO, LOW), BackupRows.clock(HIGH, 0));
  }

  @Test
  void rejectsALedgerWithMissingOrExtraMessages() {
    assertRejected("lacks messages", Arc.CIRCLE, head(1, 2), messages(LOW, 1, 1));
    assertRejected("lacks messages", Arc.CIRCLE, head(1, 1), BackupRows.clock(HIGH, 0));
    assertRejected("unexpected messages", Arc.CIRCLE, head(1, 2), messages(LOW, 2, 1));
    assertRejected("unexpected messages", Arc.CIRCLE, head(1, 2), messages(LOW, 1, 3));
    assertRejected("unexpected messages", Arc.CIRCLE, head(1, 2), messages(HIGH, 1, 2));
  }

  @Test
  void rejectsACollectionWithoutItsClock() {
    assertRejected("has no clock", Arc.CIRCLE, BackupRows.clock(LOW, 0), item("a"));
  }

  @Test
  void rejectsAPageThatIsMalformedOrOutsideASection() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> verifier.page(page()))
        .withMessageContaining("outside a section");
    verifier.startSection(Arc.CIRCLE);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> verifier.page(new byte[] {0}))
        .withMessageContaining("cannot be decoded");
  }

  @Test
  void selectsTheRowsOfARange() {
    byte[] both = page(BackupRows.clock(LOW, 0), BackupRows.clock(HIGH, 0));

    assertThat(verifier.select(both, "", new Arc(HIGH, LOW)).orElseThrow())
        .isEqualTo(page(BackupRows.clock(HIGH, 0)));
  }

  @Test
  void thePlanExceedsTheVersionsOfAllPagesAndRecords() {
    verifier.startSection(Arc.CIRCLE);
    verifier.page(CODEC.encode(new Content(0, 0, 3L << 40, 4, List.of())));
    verifier.page(page(record(0)));
    assertThat(verifier.plan(9, Instant.EPOCH, 0)).isEqualTo(new RestorePlan(9, 19L << 40, 20));

    verifier.page(page(record(1, 6L << 40, Optional.empty())));
    assertThat(verifier.plan(9, Instant.EPOCH, 1)).isEqualTo(new RestorePlan(9, 23L << 40, 21));
  }
}
