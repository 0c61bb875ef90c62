package io.kringle.node.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.files.BlockingStorage;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Integrity;
import io.kringle.replication.messages.stored.ArcMeta;
import io.kringle.replication.messages.stored.Entry;
import io.kringle.replication.messages.stored.EntryWriter;
import io.kringle.replication.messages.stored.LostWrites;
import io.kringle.replication.messages.stored.PastMerge;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Converts what commit e969cad4 has really written. */
final class Format1MigrationTest {
  /** What that commit computed for the entry 70 000 of arc 1. */
  private static final long NEW_ARC = -6853285541447890008L;

  private static final int SMALL_BATCH = 2_048;

  private final Codec codec = new KryoCodec(Schemas.all());
  private final Format1 format1 = new Format1();
  private final Format1Rows rows = new Format1Rows(format1, codec);
  private final Format1Replicas replicas = new Format1Replicas(format1, rows);
  @TempDir Path temporary;

  private BlockingStorage open(String name) throws IOException {
    Path data = Fixtures.unpack(1, temporary.resolve(name));
    NodeConfig config = NodeConfig.load(Optional.empty(), Map.of("data", data.toString()));
    return BlockingStorage.open(config, data.resolve("records"));
  }

  private void migrate(BlockingStorage storage) {
    new Format1Migration(codec, SMALL_BATCH).run(storage.storage(), storage::commit);
  }

  private static List<Bytes> samples(Integer... numbers) throws IOException {
    Path file = Checkout.root().resolve("node/bundle/src/test/golden/format-1-samples.txt");
    List<Bytes> found =
        Files.readAllLines(file).stream()
            .map(line -> line.split(" "))
            .filter(words ->
                !words[0].equals("#") && List.of(numbers).contains(Integer.valueOf(words[0])))
            .map(words -> Bytes.of(HexFormat.of().parseHex(words[2])))
            .toList();
    assertThat(found).hasSizeGreaterThanOrEqualTo(numbers.length);
    return found;
  }

  private static List<ArcStorage.StoredRecord> records(ArcStorage storage) {
    return storage.scan(Arc.CIRCLE, Optional.empty(), Integer.MAX_VALUE);
  }

  private static Map<String, Long> index(ArcStorage storage) {
    Map<String, Long> index = new TreeMap<>();
    storage.index("", "", (key, expires) -> index.put(key, expires) == null);
    return index;
  }

  private static List<ArcStorage.LogEntry> log(ArcStorage storage, long arc) {
    return storage.log(arc, 0, Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  /** Returns all but the offset of the sequence number, which depends on the number of batches. */
  private static List<Object> contents(ArcStorage storage) {
    List<Object> all = new ArrayList<>(List.of(records(storage), index(storage)));
    for (ArcStorage.Meta meta : storage.metas()) {
      if (meta.arc() != LostWrites.META_KEY) {
        all.addAll(List.of(meta, log(storage, meta.arc())));
      }
    }
    return all;
  }

  private LostWrites lostWrites(ArcStorage storage) {
    return storage.metas().stream()
        .filter(meta -> meta.arc() == LostWrites.META_KEY)
        .map(meta -> (LostWrites) codec.decode(meta.meta().array()))
        .findAny()
        .orElseThrow();
  }

  @Test
  void interruptionAfterEveryBatchGivesTheSameResult() throws IOException {
    try (BlockingStorage whole = open("whole");
        BlockingStorage interrupted = open("interrupted")) {
      migrate(whole);
      long sequence = interrupted.storage().sequence();
      int starts = 0;

      for (; new Format1Migration(codec, 1).isNeeded(interrupted.storage().metas()); starts++) {
        assertThat(starts).isLessThan(1_000);
        // The last two batches belong together, so a start must get through both.
        int[] allowed = {starts % 2 + 1};
        try {
          new Format1Migration(codec, SMALL_BATCH)
              .run(
                  interrupted.storage(),
                  changes -> {
                    if (allowed[0]-- == 0) {
                      throw new UncheckedIOException(new IOException("No space left on device"));
                    }
                    interrupted.commit(changes);
                  });
        } catch (UncheckedIOException full) {
          assertThat(full).hasMessageContaining("No space");
        }
      }

      assertThat(starts).isGreaterThan(10);
      assertThat(contents(interrupted.storage())).isEqualTo(contents(whole.storage()));
      assertThat(interrupted.storage().sequence() + lostWrites(interrupted.storage()).offset())
          .isEqualTo(sequence);
    }
  }

  @Test
  void keyIndexHasTheExpiryOfEveryRecordAlsoAfterTheLogIsReplayed() throws IOException {
    try (BlockingStorage opened = open("data")) {
      ArcStorage storage = opened.storage();
      migrate(opened);
      assertIndexIsExact(storage);

      for (ArcStorage.Meta meta : storage.metas()) {
        for (ArcStorage.LogEntry entry : log(storage, meta.arc())) {
          if (codec.decode(entry.entry().array()) instanceof Entry.Rows changes) {
            opened.commit(
                batch -> EntryWriter.write(changes, entry.index(), Arc.CIRCLE, codec, batch));
          }
        }
      }

      assertIndexIsExact(storage);
    }
  }

  private void assertIndexIsExact(ArcStorage storage) {
    Map<String, Long> expected = new TreeMap<>();
    for (ArcStorage.StoredRecord row : records(storage)) {
      Stored stored = RecordChecksum.open(codec, row.record()).orElseThrow();
      if (stored.isInKeyIndex()) {
        expected.put(row.key(), stored.indexedUntil());
      }
    }
    assertThat(expected.values()).anyMatch(expires -> expires > 0);
    assertThat(index(storage)).containsAllEntriesOf(expected);
  }

  @Test
  void keepsTheDoubtAboutADiskThatHadLostWrites() throws IOException {
    Bytes doubted =
        samples(199).stream()
            .filter(it -> ((Format1.Disks) format1.decode(it).orElseThrow()).doubted().isPresent())
            .findFirst()
            .orElseThrow();
    try (BlockingStorage intact = open("intact");
        BlockingStorage inDoubt = open("in doubt")) {
      inDoubt.commit(batch -> batch.putMeta(0, doubted));

      migrate(intact);
      migrate(inDoubt);

      assertThat(lostWrites(intact.storage()).borders()).isEmpty();
      assertThat(lostWrites(inDoubt.storage()).borders())
          .containsExactly(new LostWrites.Border(Id.ZERO, Integrity.TRUNCATED));
    }
  }

  @Test
  void leavesACorruptRowForTheOtherReplicasToRepair() {
    Bytes corrupt = Bytes.utf8("no checksum fits");

    assertThat(rows.sealed("key", corrupt))
        .isEqualTo(new Format1Rows.Converted(corrupt, Optional.of(Stored.UNCERTAIN)));
  }

  @Test
  void splitsAndMergesCreateTheArcsThatOtherReplicasHaveAlready() throws IOException {
    ArcMeta meta = (ArcMeta) replicas.meta(1, samples(116).getFirst());
    Entry.Split split = (Entry.Split) replicas.entry(1, 70_000, samples(120).getFirst());
    Entry.CommitMerge merge =
        (Entry.CommitMerge) replicas.entry(1, 70_000, samples(303).getFirst());

    assertThat(meta.splits().getFirst().numberOfHalf(1)).isEqualTo(NEW_ARC);
    assertThat(split.number()).isEqualTo(NEW_ARC);
    assertThat(PastMerge.by(1, 70_000, merge, meta.configuration()).number()).isEqualTo(NEW_ARC);
  }

  @Test
  void convertsEveryKindOfEntryAndItem() throws IOException {
    for (Bytes entry : samples(117, 119, 134, 301, 302, 311)) {
      assertThat(codec.encode(replicas.entry(1, 1, entry))).isEqualTo(entry.array());
    }
    for (Bytes meta : samples(116, 188, 199, 322)) {
      Message converted = replicas.meta(1, meta);
      assertThat(format1.decode(Bytes.of(codec.encode(converted)))).isEmpty();
      assertThat(codec.decode(codec.encode(converted))).isEqualTo(converted);
    }
    for (Bytes item : samples(398, 621)) {
      assertThatThrownBy(() -> codec.decode(item.array())).hasMessageContaining("message");
      assertThat(codec.decode(rows.item(item).array())).isNotInstanceOf(UnknownMessage.class);
    }
  }
}
