package io.kringle.replication.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.messages.stored.CollectionClock;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.protocol.Cluster;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The rows of a backup file are untrusted input. */
final class BackupRowsTest {
  private static final Id ID = Id.ofKey("a ledger");
  private static final long TOO_HIGH = Ranges.MAX_NUMBER + 1;
  private static final Bytes SMALL = Bytes.utf8("value");
  private static final Bytes HUGE = Bytes.of(new byte[ReplicationConfig.MAX_RECORD_BYTES + 1]);

  private static Row record(String key, Bytes value, long version, long expires, long fence) {
    return new Row(
        key,
        new StoredState(
            0,
            0,
            version,
            Optional.of(value),
            0,
            expires,
            List.of(),
            0,
            Optional.empty(),
            fence,
            Optional.empty(),
            Optional.empty(),
            List.of()));
  }

  private static Row head(long first, long last, long total) {
    return new Row(
        StorageKeys.ofLedger(ID),
        new LedgerHead(
            0,
            first,
            last,
            total,
            0,
            Retention.DEFAULT,
            LedgerEpochs.NONE,
            LedgerHead.NOT_HELD,
            0));
  }

  private static Row items(long first, long time, long begin, Bytes payload) {
    return new Row(
        StorageKeys.ofItem(ID, 1),
        new LedgerItems(
            0, first, List.of(new OpId(1, 1)), time, 0, begin, List.of(payload), Optional.empty()));
  }

  private static Row item(String key, Bytes value) {
    return new Row(StorageKeys.ofCollectionItem(ID, key), new Stored.CollectionItem(0, value));
  }

  private static boolean isAccepted(Content content) {
    Codec codec = Cluster.codec();
    return BackupRows.decode(codec, Bytes.of(codec.encode(content))).isOk();
  }

  @Test
  void rowsThatARingCanStoreAreValid() {
    assertThat(
            List.of(
                record("key", SMALL, 1, 0, 0),
                head(1, 0, 0),
                head(3, 7, 20),
                items(1, -5, 0, SMALL),
                item("key", SMALL),
                BackupRows.clock(ID, -5)))
        .allMatch(BackupRows::isValid);
  }

  @Test
  void numbersOutOfRangeAreInvalid() {
    assertThat(
            List.of(
                record("key", SMALL, -1, 0, 0),
                record("key", SMALL, 1, -1, 0),
                record("key", SMALL, 1, 0, -1),
                head(0, 0, 0),
                head(3, 1, 0),
                head(1, Ranges.MAX_NUMBER, 0),
                head(1, 1, -1),
                items(1, TOO_HIGH, 0, SMALL),
                items(1, 0, -1, SMALL),
                BackupRows.clock(ID, -TOO_HIGH)))
        .noneMatch(BackupRows::isValid);
  }

  @Test
  void valuesOfTheWrongSizeAreInvalid() {
    assertThat(
            List.of(
                record("key", HUGE, 1, 0, 0),
                items(1, 0, 0, HUGE),
                item("key", HUGE),
                item(CollectionClock.KEY, SMALL)))
        .noneMatch(BackupRows::isValid);
  }

  @Test
  void aKeyMustFitTheTypeOfItsValue() {
    assertThat(
            List.of(
                record(StorageKeys.ofLedger(ID), SMALL, 1, 0, 0),
                new Row("key", head(1, 0, 0).value()),
                items(2, 0, 0, SMALL),
                new Row("key", item("key", SMALL).value())))
        .noneMatch(BackupRows::isValid);
  }

  @Test
  void aPageIsRejectedForAnyInvalidNumberOrRow() {
    assertThat(isAccepted(new Content(1, 1, 1, 0, List.of(head(1, 0, 0))))).isTrue();

    assertThat(
            List.of(
                new Content(-1, 0, 0, 0, List.of()),
                new Content(0, TOO_HIGH, 0, 0, List.of()),
                new Content(0, 0, TOO_HIGH, 0, List.of()),
                new Content(0, 0, 0, -1, List.of()),
                new Content(0, 0, 0, 0, List.of(head(0, 0, 0)))))
        .noneMatch(BackupRowsTest::isAccepted);
  }

  @Test
  void aTimeMustLeaveRoomForTheRestoredClockToAdvance() {
    long max = Ranges.MAX_NUMBER / 8;
    List<Row> clocks = List.of(BackupRows.clock(ID, max));
    assertThat(isAccepted(new Content(max, max, 0, 0, clocks))).isTrue();
    assertThat(BackupRows.isValid(BackupRows.clock(ID, -max))).isTrue();

    assertThat(
            List.of(
                new Content(max + 1, 0, 0, 0, List.of()),
                new Content(0, max + 1, 0, 0, List.of()),
                new Content(0, -1, 0, 0, List.of())))
        .noneMatch(BackupRowsTest::isAccepted);
    assertThat(List.of(max + 1, -max - 1, Long.MIN_VALUE))
        .noneMatch(offset -> BackupRows.isValid(BackupRows.clock(ID, offset)));
  }

  @Test
  void anExpiredRecordLeavesOnlyItsVersionOrItsFence() {
    Content content =
        new Content(
            0,
            0,
            0,
            0,
            List.of(
                record("expired", SMALL, 7, 10, 0),
                record("fenced", SMALL, 1, 10, 3),
                record("alive", SMALL, 20, 11, 0)));

    Content later = content.after(10);

    assertThat(later.rows()).map(Row::key).containsExactly("fenced", "alive");
    assertThat(later.version()).isEqualTo(8);
  }
}
