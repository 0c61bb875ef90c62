package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.messages.stored.ArcMarks;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.ring.Arc;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real storage with two replicas, whose table of records has a flipped bit in the first arc. */
final class StorageSalvageTest {
  private static final int RECORDS = 2_000;
  private static final Arc DAMAGED = new Arc(Id.ZERO, Id.MAX.half());
  private static final Arc WHOLE = new Arc(Id.MAX.half(), Id.ZERO);

  private final KryoCodec codec = new KryoCodec(Schemas.all());
  private final SplittableRandom random = new SplittableRandom(1);

  @TempDir Path data;

  private DataDirectory directory;
  private Path table;
  private byte[] corrupt;

  @BeforeEach
  void meetCorruption() throws IOException {
    directory = DataDirectory.open(data, Optional.of(Id.MAX), random);
    fill(open());
    // The second start writes the tables.
    open().close();
    try (Stream<Path> files = Files.list(directory.records())) {
      table =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparing(file -> file.toFile().length()))
              .orElseThrow();
    }
    corrupt = Files.readAllBytes(table);
    corrupt[corrupt.length / 4] ^= 1;
    Files.write(table, corrupt);
    ArcStorage storage = open();
    assertThatThrownBy(() -> count(storage, Arc.CIRCLE)).isInstanceOf(UncheckedIOException.class);
    storage.close();
  }

  @AfterEach
  void close() {
    directory.close();
  }

  private void fill(ArcStorage storage) {
    ArcStorage.Batch batch = storage.batch();
    for (int i = 0; i < RECORDS; i++) {
      byte[] value = new byte[200];
      random.nextBytes(value);
      batch.putRecord(Id.ofKey("key " + i), "key " + i, Bytes.of(value));
    }
    List<Arc> arcs = List.of(DAMAGED, WHOLE);
    for (int arc = 0; arc < arcs.size(); arc++) {
      Peer other = new Peer(Id.ZERO, new Endpoint("10.0.0.1", 7400), 1);
      ArcMeta meta =
          ArcMeta.startingAt(Configuration.first(arcs.get(arc), other), 3, 7, ArcMarks.NONE, 0);
      batch.putMeta(arc, Bytes.of(codec.encode(meta)));
      batch.putLog(arc, 8, Bytes.of(codec.encode(new Entry.Noop(3))));
    }
    storage.commit(batch, result -> {});
    storage.close();
  }

  private ArcStorage open() {
    NodeConfig config = NodeConfig.load(Optional.empty(), Map.of("data", data.toString()));
    return new StorageOpener(config, codec, new RememberedPeers())
        .open(Optional.of(directory), step -> {});
  }

  private static long count(ArcStorage storage, Arc arc) {
    return storage.scanAll(arc, Optional.empty(), 1 << 20).count();
  }

  private ArcMeta meta(ArcStorage storage, int arc) {
    return (ArcMeta) codec.decode(storage.metas().get(arc).meta().array());
  }

  @Test
  void nextStartKeepsAllButTheCorruptBlock() {
    ArcStorage storage = open();
    try {
      assertThat(storage.integrity()).isEqualTo(Integrity.DAMAGED);
      assertThat(count(storage, Arc.CIRCLE)).isBetween(RECORDS - 25L, RECORDS - 1L);
      long[] keys = {0};
      storage.keys("key", "", key -> ++keys[0] > 0);
      assertThat(keys[0]).isEqualTo(count(storage, Arc.CIRCLE));
    } finally {
      storage.close();
    }
    assertThat(data.resolve("records.aside-1").resolve(table.getFileName()))
        .hasBinaryContent(corrupt);
  }

  @Test
  void onlyTheReplicaThatLacksRecordsAwaitsASnapshot() {
    ArcStorage storage = open();
    try {
      assertThat(meta(storage, 0).installing()).isTrue();
      assertThat(meta(storage, 0).copied()).isEqualTo(8);
      assertThat(storage.log(0, 1, 9, 1)).isEmpty();
      assertThat(meta(storage, 1).installing()).isFalse();
      assertThat(storage.log(1, 1, 9, 1)).hasSize(1);
    } finally {
      storage.close();
    }
  }

  @Test
  void startFinishesAReplacementThatACrashHasInterrupted() throws IOException {
    open().close();
    directory.close();
    Files.move(data.resolve("records"), data.resolve("records.new"));

    directory = DataDirectory.open(data, Optional.empty(), random);

    ArcStorage storage = open();
    assertThat(storage.metas()).hasSize(2);
    storage.close();
  }
}
