package io.kringle.store.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.MapEntry;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.IndexEntries;
import io.kringle.testing.SimulatedRing;
import io.kringle.testing.StackFilter;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The audit that compares the entries of secondary indexes with the records. */
final class IndexAuditTest implements StackFilter {
  private final List<ArcStorage> storages = new ArrayList<>();

  @Override
  public ArcStorage around(ArcStorage storage) {
    storages.add(storage);
    return storage;
  }

  @Test
  void restoresALostEntryAndRemovesOneWithoutARecord() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder()
            .nodes(1)
            .startIn(new Simulation(1, UnaryOperator.identity()), this)) {
      KringleMap<byte[]> orders = ring.node(0).store().map("orders", byte[].class);
      orders.index("i", IndexField.number("v")).await();
      ring.node(0).store().put("orders/real", "{\"v\":1}").await();
      ArcStorage storage = storages.getFirst();
      List<String> entries = new ArrayList<>();
      storage.keys(IndexEntries.PREFIX, "", entries::add);
      ArcStorage.Batch damage = storage.batch();
      damage.removeKey(entries.getFirst());
      damage.putKey(entries.getFirst().replace("real", "ghost1"), 0);
      damage.putKey(entries.getFirst().replace("real", "ghost2"), 0);
      storage.commit(damage, _ -> {});
      assertThat(orders.query(IndexQuery.on("i")).await().entries()).isEmpty();

      ring.run(Duration.ofMinutes(11));

      assertThat(orders.query(IndexQuery.on("i")).await().entries())
          .map(MapEntry::key)
          .containsExactly("real");
      assertThat(orders.count(IndexQuery.on("i")).await()).isEqualTo(1);
      assertThat(ring.node(0).metrics().await()).containsPattern("kringle_indexes_repairs_total 3");
    }
  }
}
