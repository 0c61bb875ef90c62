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
import io.kringle.replication.messages.stored.LostWrites;
import io.kringle.replication.messages.stored.UnreadableRanges;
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
import java.util.stream.IntStream;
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
  private long sequence;

  @BeforeEach
  void meetCorruption() throws IOException {
    directory = DataDirectory.open(data, Optional.of(Id.MAX), random);
    fill(open());
    // The second start writes the tables.
    open().close();
    table = tables().get(0);
    corrupt = flipABit(table);
    ArcStorage storage = open();
    sequence = storage.sequence();
    assertThatThrownBy(() -> count(storage, Arc.CIRCLE)).isInstanceOf(UncheckedIOException.class);
    storage.close();
  }

  @AfterEach
  void close() {
    directory.close();
  }

  /** Returns the table of the records, then that of the logs. */
  private List<Path> tables() throws IOException {
    try (Stream<Path> files = Files.list(directory.records())) {
      return files
          .filter(file -> file.toString().endsWith(".sst"))
          .sorted(Comparator.comparingLong(file -> -file.toFile().length()))
          .toList();
    }
  }

  private static byte[] flipABit(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 4] ^= 1;
    Files.write(file, bytes);
    return bytes;
  }

  private Bytes randomBytes() {
    byte[] bytes = new byte[200];
    random.nextBytes(bytes);
    return Bytes.of(bytes);
  }

  private void fill(ArcStorage storage) {
    ArcStorage.Batch batch = storage.batch();
    for (int i = 0; i < RECORDS; i++) {
      batch.putRecord(Id.ofKey("key " + i), "key " + i, randomBytes());
    }
    fillReplica(1, DAMAGED, batch);
    fillReplica(2, WHOLE, batch);
    storage.commit(batch, result -> {});
    storage.close();
  }

  private void fillReplica(long arc, Arc range, ArcStorage.Batch batch) {
    Peer other = new Peer(Id.ZERO, new Endpoint("10.0.0.1", 7400), 1);
    ArcMeta meta = ArcMeta.startingAt(Configuration.first(range, other), 3, 7, ArcMarks.NONE, 0);
    batch.putMeta(arc, Bytes.of(codec.encode(meta)));
    for (int index = 8; index < 200; index++) {
      batch.putLog(arc, index, randomBytes());
    }
  }

  private ArcStorage open() {
    NodeConfig config = NodeConfig.load(Optional.empty(), Map.of("data", data.toString()));
    return new StorageOpener(config, codec, new RememberedPeers())
        .open(Optional.of(directory), step -> {});
  }

  private static long count(ArcStorage storage, Arc arc) {
    return storage.scanAll(arc, Optional.empty(), 1 << 20).count();
  }

  private <T> T meta(ArcStorage storage, long key, Class<T> type) {
    ArcStorage.Meta stored =
        storage.metas().stream().filter(each -> each.arc() == key).findFirst().orElseThrow();
    return type.cast(codec.decode(stored.meta().array()));
  }

  @Test
  void nextStartKeepsAllButTheCorruptBlock() {
    ArcStorage storage = open();
    try {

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
  void nextStartKeepsRestOfCorruptBlobFile() throws IOException {
    ArcStorage first = open();
    ArcStorage.Batch batch = first.batch();
    for (int i = 0; i < RECORDS; i++) {
      byte[] large = new byte[1_000];
      random.nextBytes(large);
      batch.putRecord(Id.ofKey("key " + i), "key " + i, Bytes.of(large));
    }
    first.commit(batch, result -> {});
    first.close();
    open().close();
    try (Stream<Path> files = Files.list(directory.records())) {
      flipABit(files.filter(file -> file.toString().endsWith(".blob")).findFirst().orElseThrow());
    }
    ArcStorage damaged = open();
    assertThatThrownBy(() -> count(damaged, Arc.CIRCLE)).isInstanceOf(UncheckedIOException.class);
    damaged.close();

    ArcStorage salvaged = open();
    try {
      // A scan looks one row ahead, so the row before is repaired too.
      assertThat(count(salvaged, Arc.CIRCLE)).isBetween(RECORDS - 2L, RECORDS - 1L);
    } finally {
      salvaged.close();
    }
  }

  @Test
  void copyKeepsItsPromisesAndNamesTheGap() {
    ArcStorage storage = open();
    try {
      assertThat(storage.integrity()).isEqualTo(Integrity.INTACT);
      assertThat(storage.log(1, 1, 9, 1)).hasSize(1);
      assertThat(meta(storage, 1, ArcMeta.class).installing()).isFalse();
      long offset = meta(storage, LostWrites.META_KEY, LostWrites.class).offset();
      assertThat(offset + storage.sequence()).isBetween(sequence, sequence + 1);
      List<Arc> gaps = meta(storage, UnreadableRanges.META_KEY, UnreadableRanges.class).arcs();
      assertThat(gaps).singleElement().matches(DAMAGED::covers);
      assertThat(IntStream.range(0, RECORDS).mapToObj(i -> "key " + i))
          .filteredOn(key -> storage.record(Id.ofKey(key), key).isEmpty())
          .isNotEmpty()
          .allMatch(key -> gaps.get(0).contains(Id.ofKey(key)));
    } finally {
      storage.close();
    }
  }

  @Test
  void replicaWithUnreadableLogKeepsItsRecordsAndAwaitsASnapshot() throws IOException {
    flipABit(tables().get(1));

    ArcStorage storage = open();
    try {
      assertThat(storage.integrity()).isEqualTo(Integrity.DAMAGED);
      assertThat(meta(storage, 1, ArcMeta.class))
          .matches(meta -> meta.installing() && meta.copied() == 7);
      assertThat(count(storage, DAMAGED)).isPositive();
      assertThat(meta(storage, 2, ArcMeta.class).installing()).isFalse();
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
    assertThat(count(storage, WHOLE)).isPositive();
    storage.close();
  }
}
