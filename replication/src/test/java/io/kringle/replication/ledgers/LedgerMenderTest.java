package io.kringle.replication.ledgers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Ledgers;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.raft.ReplicaFixture;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After the recovery of an incomplete replica, each ledger has its newest items without a gap. */
final class LedgerMenderTest {
  private static final Id LEDGER = Id.ofKey("news");
  private final ReplicaFixture here = new ReplicaFixture(ReplicaFixture.peer(1));

  @ParameterizedTest
  @CsvSource({
    "3456, 3456, 6",
    "356, 56, 6",
    "345, 345, 5",
    "35, 5, 5",
    "'', '', 6",
    "1234567, 3456, 6",
    "67, 6, 6"
  })
  void keepsTheItemsAfterTheLastGap(String stored, String kept, long last) {
    ArcStorage storage = here.node.storage;
    ArcStorage.Batch rows = storage.batch();
    LedgerHead head = LedgerHead.NONE.appended(1, 0, 6, 6).trimmed(1, 3, 0);
    rows.putRecord(LEDGER, StorageKeys.ofLedger(LEDGER), RecordChecksum.close(here.codec, head));
    stored
        .chars()
        .map(digit -> digit - '0')
        .forEach(number -> {
          LedgerItems items =
              new LedgerItems(
                  1,
                  number,
                  List.of(new OpId(1, number)),
                  0,
                  0,
                  number,
                  List.of(Bytes.utf8("" + number)),
                  Optional.empty());
          rows.putRecord(
              LEDGER, StorageKeys.ofItem(LEDGER, number), RecordChecksum.close(here.codec, items));
        });
    storage.commit(rows, result -> {});

    ArcStorage.Batch mended = storage.batch();
    LedgerMender.mend(here.node, here.replica.range(), mended);
    storage.commit(mended, result -> {});

    Ledgers.Page page = new LedgerReader(here.replica).page(LEDGER, 0).orElseThrow();
    assertThat(
            page.items().stream()
                .map(item -> item.payload().toUtf8())
                .collect(Collectors.joining()))
        .isEqualTo(kept);
    assertThat(page.last()).isEqualTo(last);
    assertThat(here.disk.records()).isEqualTo(1 + kept.length());
  }
}
