package io.kringle.blobs.protocol;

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

final class CatalogTableTest {
  @Test
  void incompleteRecoveryKeepsOnlyBlobsWithEntryAndManifest() {
    NavigableMap<String, Bytes> left = new TreeMap<>();
    Stream.of("b/1", "m/1", "b/2", "m/3", "d/4", "n/logo")
        .forEach(key -> left.put(key, Bytes.EMPTY));
    IncompleteItems items = FakeCollections.incomplete(new KryoCodec(new Schema()), left);

    CatalogTable.mend(items);

    assertThat(items.changes().removed()).containsExactly("b/2", "m/3");
  }
}
