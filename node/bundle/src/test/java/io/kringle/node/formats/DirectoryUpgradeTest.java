package io.kringle.node.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.io.FileTrees;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.Release;
import io.kringle.node.files.BlockingStorage;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.files.FormatMarker;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.AppliedEntries;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory of a known format is upgraded, and any other is refused and left as it is. */
final class DirectoryUpgradeTest {
  private final Codec codec = new KryoCodec(Schemas.all());
  @TempDir Path data;
  @TempDir Path other;

  private static NodeConfig config(Path directory) {
    return NodeConfig.load(Optional.empty(), Map.of("data", directory.toString()));
  }

  private static DataDirectory open(Path directory) {
    return DataDirectory.open(directory, Optional.empty(), new SplittableRandom(1));
  }

  private static FormatMarker upgrade(Path path) {
    try (DataDirectory directory = open(path)) {
      DirectoryUpgrade.run(config(path), directory);
      return directory.marker();
    }
  }

  private void assertRefused(String... causes) throws IOException {
    Map<Path, Id> before = Fixtures.contents(data);

    assertThatThrownBy(() -> upgrade(data))
        .isInstanceOf(KringleException.class)
        .hasMessageContainingAll(causes);

    assertThat(Fixtures.contents(data)).isEqualTo(before);
  }

  private void change(Consumer<ArcStorage.Batch> changes) throws IOException {
    try (BlockingStorage storage = BlockingStorage.open(config(data), data.resolve("records"))) {
      storage.commit(changes);
    }
  }

  private void stateFormat(String format) throws IOException {
    Path file = data.resolve("identity.json");
    Files.writeString(
        file, Files.readString(file).replace("\"format\" : 1", "\"format\" : " + format));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void tellsFormatsWithTheSameLabelApartAndStatesTheCurrentOne(int format) throws IOException {
    Fixtures.unpack(format, data);

    assertThat(upgrade(data))
        .isEqualTo(new FormatMarker(Release.FORMAT, OptionalInt.of(format), false));
    assertThat(data.resolve("records/format.txt")).hasContent(String.valueOf(Release.FORMAT));

    Map<Path, Id> upgraded = Fixtures.contents(data);
    upgrade(data);
    assertThat(Fixtures.contents(data)).isEqualTo(upgraded);
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void acceptsPeersOfVersion060UnlessTheRingHadFormat1(int format, int minVersion)
      throws IOException {
    upgrade(Fixtures.unpack(format, data));

    try (DataDirectory directory = open(data)) {
      directory.joinedRing(Id.MAX);
      assertThat(DirectoryUpgrade.minProtocolVersion(Optional.of(directory))).isEqualTo(minVersion);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void continuesAfterInterruptionBetweenMarkerAndRecords(boolean areRecordsDone)
      throws IOException {
    Fixtures.unpack(1, data);
    if (areRecordsDone) {
      upgrade(data);
      Files.delete(data.resolve("records/format.txt"));
    }
    try (DataDirectory directory = open(data)) {
      directory.mark(FormatMarker.upgradingFrom(1));
    }

    assertThat(upgrade(data)).isEqualTo(FormatMarker.upgradingFrom(1).finished());

    try (BlockingStorage storage = BlockingStorage.open(config(data), data.resolve("records"))) {
      assertThat(new Format1Migration(codec, 1).isNeeded(storage.storage().metas())).isFalse();
    }
  }

  @Test
  void continuesAfterInterruptionBetweenTheTwoLabels() throws IOException {
    try (DataDirectory directory = open(Fixtures.unpack(3, data))) {
      directory.mark(FormatMarker.upgradingFrom(3));
    }

    assertThat(upgrade(data)).isEqualTo(FormatMarker.upgradingFrom(3).finished());
    assertThat(data.resolve("records/format.txt")).hasContent(String.valueOf(Release.FORMAT));
  }

  @ParameterizedTest
  @CsvSource({
    "999, has format 999, a newer version has written it",
    "0, has format 0, no released version has written it",
    "'\"one\"', identity.json is corrupt, restore identity.json",
    "2, mixes formats, 'has format 1'"
  })
  void refusesAnotherLabel(String label, String cause, String detail) throws IOException {
    Fixtures.unpack(1, data);
    stateFormat(label);

    assertRefused(cause, detail);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitsForRecordsWhoseDiskIsNotMounted(boolean hasMountPoint) throws IOException {
    Path records = Fixtures.unpack(1, data).resolve("records");
    Path disk = Files.move(records, other.resolve("records"));
    if (hasMountPoint) {
      Files.createDirectory(records);
    }

    assertRefused("'records' is missing or empty", "Mount its disk");

    Files.move(disk, records, StandardCopyOption.REPLACE_EXISTING);
    assertThat(upgrade(data).upgradedFrom()).hasValue(1);
  }

  @Test
  void refusesTruncatedIdentity() throws IOException {
    Files.writeString(Fixtures.unpack(1, data).resolve("identity.json"), "{\n  \"format\" : ");

    assertRefused("identity.json is corrupt");
  }

  @Test
  void refusesTruncatedLabelOfRecords() throws IOException {
    upgrade(Fixtures.unpack(2, data));
    Files.writeString(data.resolve("records/format.txt"), "");

    assertRefused("format.txt is corrupt");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void refusesEarlierRecordsUnderCurrentIdentity(int format) throws IOException {
    upgrade(Fixtures.unpack(format, data));
    FileTrees.delete(data.resolve("records"));
    Files.move(Fixtures.unpack(format, other).resolve("records"), data.resolve("records"));

    assertRefused("mixes formats", "as in formats 1 and 2");
  }

  @Test
  void refusesCurrentRecordsUnderEarlierIdentity() throws IOException {
    byte[] earlier = Files.readAllBytes(Fixtures.unpack(1, data).resolve("identity.json"));
    upgrade(data);
    Files.write(data.resolve("identity.json"), earlier);

    assertRefused("mixes formats", "identity.json states format 1");
  }

  @Test
  void refusesMetadataOfTwoFormats() throws IOException {
    Fixtures.unpack(1, data);
    change(batch ->
        batch.putMeta(
            AppliedEntries.META_KEY, Bytes.of(codec.encode(new AppliedEntries(List.of())))));

    assertRefused("mixes data of format 1 with data of a later format");
  }

  @Test
  void refusesMetadataOfNoKnownFormat() throws IOException {
    Fixtures.unpack(1, data);
    change(batch -> batch.putMeta(7, Bytes.of(new byte[] {116, 0})));

    assertRefused("the metadata of a replica has neither format 1");
  }

  @Test
  void refusesUnknownItemInTheLastRowBeforeItConvertsAny() throws IOException {
    Fixtures.unpack(1, data);
    Stored shortCounter = new Stored.CollectionItem(1, Bytes.of(new byte[] {(byte) 0xed, 4, 0}));
    change(batch ->
        batch.putRecord(
            Id.MAX,
            StorageKeys.ofCollectionItem(Id.MAX, "t"),
            RecordChecksum.close(codec, shortCounter)));

    assertRefused("the data of a queue, entity or other feature has neither format 1");
  }
}
