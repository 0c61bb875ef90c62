package io.kringle.replication.ledgers;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Retention;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.Operator;
import io.kringle.replication.protocol.Outcomes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Describing and trimming a ledger, and appending under a given number or key. */
final class LedgerSummaryTest {
  private static final LedgerName LEDGER = LedgerName.of("news");
  private static final Bytes ITEM = Bytes.utf8("item");

  private final Operator ring = Operator.ofRing(1);
  private final Ledgers ledgers = ring.node().replication.ledgers();

  private Ledgers.Summary describe() {
    return Outcomes.valueOf(
        ring.node().<Ledgers.Summary>call(done -> ledgers.describe(LEDGER, Cluster.TIMEOUT, done)));
  }

  private void trim(long before) {
    Outcomes.valueOf(
        ring.node()
            .<Retention>call(
                done -> ledgers.trim(LEDGER, before, Retention.DEFAULT, Cluster.TIMEOUT, done)));
  }

  private long appendOnce(String key) {
    Result<Ledgers.Appended> result =
        ring.node()
            .call(done ->
                ledgers.append(
                    LEDGER, Ledgers.NewItem.of(ITEM, Optional.of(key)), Cluster.TIMEOUT, done));
    return Outcomes.valueOf(result).sequence();
  }

  @Test
  void aSummaryCountsOnlyTheRetainedItems() {
    assertThat(describe())
        .extracting(Ledgers.Summary::first, Ledgers.Summary::last, Ledgers.Summary::bytes)
        .containsExactly(1L, 0L, 0L);
    List.of("a", "bb", "cccc").forEach(item -> ring.append(LEDGER, item));
    assertThat(describe().bytes()).isEqualTo(7);

    trim(2);

    assertThat(describe())
        .extracting(Ledgers.Summary::first, Ledgers.Summary::last, Ledgers.Summary::bytes)
        .containsExactly(2L, 3L, 6L);
    assertThat(describe().firstStored()).isEqualTo(2);
  }

  @Test
  void anIdempotencyKeyIsForgottenWithItsItem() {
    assertThat(List.of(appendOnce("a"), appendOnce("b"), appendOnce("a")))
        .containsExactly(1L, 2L, 1L);

    trim(2);

    assertThat(List.of(appendOnce("a"), appendOnce("b"))).containsExactly(3L, 2L);
  }
}
