package io.kringle.sagas.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.fixtures.FakeCollections;
import io.kringle.replication.IncompleteItems;
import io.kringle.ring.Schema;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SagaTableTest {
  @Test
  void incompleteRecoveryKeepsOnlySagasWithRecordAndInput() {
    NavigableMap<String, Bytes> left = new TreeMap<>();
    Stream.of("s61", "p61/", "p61/pay", "s62", "p62/pay", "p63/")
        .forEach(key -> left.put(key, Bytes.EMPTY));
    IncompleteItems items = FakeCollections.incomplete(new KryoCodec(new Schema()), left);

    SagaTable.mend(items);

    assertThat(items.changes().removed()).containsExactly("p62/pay", "p63/", "s62");
  }
}
