package io.kringle.cli.backup;

import static io.kringle.cli.backup.SimulatedEndpoint.verify;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.Retention;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.Manifest;
import io.kringle.cli.Golden;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Sha256;
import io.kringle.node.Schemas;
import io.kringle.node.config.Release;
import io.kringle.node.operations.BackupFormat;
import io.kringle.node.operations.BlobFrames;
import io.kringle.node.operations.OperationFailure;
import io.kringle.node.operations.VerifiedBackup;
import io.kringle.replication.LedgerEpochs;
import io.kringle.replication.backup.BackupMessage.Content;
import io.kringle.replication.backup.BackupMessage.Row;
import io.kringle.replication.backup.BackupRows;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.LedgerHead;
import io.kringle.replication.messages.stored.LedgerItems;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StorageKeys;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.UnknownFields;
import io.kringle.testing.SimulatedRing;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes of backup files, and files that must be refused. */
final class BackupFormatTest {
  private static final Codec CODEC = new KryoCodec(Schemas.all());
  private static final String BLOB = "weights";
  private static final Id LEDGER = Id.ZERO.next();
  private static final Id COLLECTION = Id.MAX;
  private static final Row HEAD =
      new Row(
          StorageKeys.ofLedger(LEDGER),
          new LedgerHead(
              9, 3, 3, 12, 2, Retention.DEFAULT, LedgerEpochs.NONE, LedgerHead.NOT_HELD, 0));
  private static final Row MESSAGE =
      new Row(
          StorageKeys.ofItem(LEDGER, 3),
          new LedgerItems(
              9,
              3,
              List.of(new OpId(1, 2)),
              500,
              1_700,
              8,
              List.of(Bytes.utf8("news")),
              Optional.empty()));
  private static final Row RECORD =
      new Row(
          "key",
          new StoredState(
              0,
              0,
              5,
              Optional.of(Bytes.utf8("value")),
              900,
              61_000,
              List.of(),
              0,
              Optional.of("a/b"),
              7,
              Optional.empty(),
              Optional.empty(),
              List.of()));
  private static final Row CLOCK = BackupRows.clock(COLLECTION, 0);
  private static final Row ITEM =
      new Row(
          StorageKeys.ofCollectionItem(COLLECTION, "item"),
          new Stored.CollectionItem(4, Bytes.utf8("content")));

  /** Returns a file of one section from zero, with correct checksums. */
  private static byte[] file(Id to, Row... rows) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BackupFormat.FrameWriter writer = new BackupFormat.FrameWriter(bytes);
    writer.write(BackupFormat.SECTION, HexFormat.of().parseHex(Id.ZERO.toString() + to));
    writer.write(BackupFormat.PAGE, CODEC.encode(new Content(1_000, 3_000, 2, 0, List.of(rows))));
    writer.write(BackupFormat.FINISHED, new byte[0]);
    writer.end();
    return bytes.toByteArray();
  }

  private static byte[] sample() throws IOException {
    return file(Id.ZERO, HEAD, MESSAGE, RECORD, CLOCK, ITEM);
  }

  /** A change of these bytes needs a new format, and the files of the earlier ones stay. */
  @Test
  void theFormatIsStable() throws IOException {
    Golden.check(
        "backup-format-" + Release.FORMAT + ".txt",
        HexFormat.of().formatHex(sample()).replaceAll(".{1,64}", "$0\n"));
  }

  static IntStream formats() {
    return IntStream.rangeClosed(1, Release.FORMAT);
  }

  private static byte[] fileOf(int format) throws IOException {
    Path golden = Path.of("src/test/golden/backup-format-" + format + ".txt");
    return HexFormat.of().parseHex(String.join("", Files.readAllLines(golden)));
  }

  @ParameterizedTest
  @MethodSource("formats")
  void restoresTheFileOfEachFormat(int format) throws IOException {
    byte[] file = fileOf(format);
    assertThat(BackupSummary.of(verify(file).contents()))
        .isEqualTo(new BackupSummary(1, 1, 1, 0, file.length));
    try (SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start()) {
      ring.timeOfDay(Instant.ofEpochMilli(3_000));
      new SimulatedEndpoint(ring).restore(file);
      assertThat(ring.node(0).store().get("key").await().text()).contains("value");
      BackupSummary again =
          BackupSummary.of(verify(new SimulatedEndpoint(ring).backup()).contents());
      assertThat(again).isEqualTo(new BackupSummary(1, 1, 1, 0, again.bytes()));
    }
  }

  @Test
  void namesTheFormatOfAFileThatItCannotRead() {
    assertRefused("it has format 12, but", "kringle backup 12\nframes".getBytes(UTF_8));
    assertRefused("a newer version has written it", "kringle backup 12\n".getBytes(UTF_8));
    assertRefused("no released version has written it", "kringle backup 0\n".getBytes(UTF_8));
    assertRefused("it is truncated", "kringle backup 1".getBytes(UTF_8));
    assertRefused("not that of a backup", "id,name\n".getBytes(UTF_8));
  }

  @Test
  void refusesPageOfAnotherBuildWithTheLabelOfFormat1() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    byte[] page = CODEC.encode(new Content(1_000, 3_000, 2, 0, List.of(HEAD)));
    new BackupFormat.FrameWriter(bytes)
        .write(BackupFormat.PAGE, Arrays.copyOf(page, page.length - 1));
    String text = bytes.toString(ISO_8859_1).replaceFirst("\\d+", "1");

    assertRefused("a page has neither format 1", text.getBytes(ISO_8859_1));
  }

  @Test
  void everyTruncationAndEveryAlteredByteIsDetected() throws IOException {
    byte[] file = sample();
    for (int i = 0; i < file.length; i++) {
      byte[] altered = file.clone();
      altered[i] ^= (byte) (1 << (i % 8));
      assertUnreadable(altered);
      assertUnreadable(Arrays.copyOf(file, i));
    }
    assertUnreadable(Arrays.copyOf(file, file.length + 1));
  }

  private static void assertUnreadable(byte[] file) {
    BackupFormat.FrameReader reader = new BackupFormat.FrameReader(new ByteArrayInputStream(file));
    assertThatThrownBy(
            () -> {
              while (reader.next().type() != BackupFormat.END) {
                assertThat(reader.size()).isPositive();
              }
            })
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void correctChecksumsDoNotMakeAFileValid() throws IOException {
    assertRefused("whole ring", file(COLLECTION, RECORD));
    assertRefused("out of order", file(LEDGER, RECORD));
    assertRefused("out of order", file(Id.ZERO, RECORD, RECORD));
    assertRefused("lacks messages", file(Id.ZERO, HEAD, RECORD));
    assertRefused("unexpected messages", file(Id.ZERO, MESSAGE));
    assertRefused("no clock", file(Id.ZERO, ITEM));
    assertRefused("no ring can have", file(Id.ZERO, new Row(HEAD.key(), RECORD.value())));
    assertRefused("no ring can have", file(Id.ZERO, new Row("key", ITEM.value())));
    assertRefused("no ring can have", file(Id.ZERO, new Row(CLOCK.key(), ITEM.value())));
  }

  @Test
  void aRestartVoidsAllEarlierSections() throws IOException {
    byte[] page = CODEC.encode(new Content(1_000, 3_000, 2, 0, List.of(RECORD)));
    var section = new BackupFormat.Frame(BackupFormat.SECTION, new byte[2 * Id.BYTES]);
    var rows = new BackupFormat.Frame(BackupFormat.PAGE, page);
    var finished = new BackupFormat.Frame(BackupFormat.FINISHED, new byte[0]);
    var restart = new BackupFormat.Frame((byte) 'R', new byte[0]);
    byte[] file = prefixed(file(Id.ZERO, CLOCK, ITEM), section, rows, finished, restart);
    List<byte[]> pages = new ArrayList<>();

    verify(file).forEachPage(new ByteArrayInputStream(file), bytes -> {}, pages::add);

    assertThat(pages).singleElement().isNotEqualTo(page);
    assertThat(BackupSummary.of(verify(file).contents()).records()).isZero();
    assertRefused("overlap", prefixed(file(Id.ZERO), section, rows, finished));
    assertRefused(
        "unknown frame", prefixed(sample(), new BackupFormat.Frame(restart.type(), page)));
  }

  @Test
  void aFileWithAnIntentIsRefused() throws IOException {
    Intent intent = new Intent(1, "key", List.of(), 0, 6, Optional.empty(), true);
    StoredState undecided = ((StoredState) RECORD.value()).with(Optional.of(intent));

    assertRefused("no ring can have", file(Id.ZERO, new Row("key", undecided)));
  }

  /** Returns a file with a blob whose header describes {@code BLOB}. */
  private static byte[] fileWithBlob(String... chunks) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BackupFormat.FrameWriter writer = new BackupFormat.FrameWriter(bytes);
    writer.write(BackupFormat.SECTION, new byte[2 * Id.BYTES]);
    writer.write(BackupFormat.PAGE, CODEC.encode(new Content(1_000, 3_000, 2, 0, List.of())));
    writer.write(BackupFormat.FINISHED, new byte[0]);
    Manifest manifest = Manifest.of(BLOB.length(), Sha256.newDigest().digest(BLOB.getBytes(UTF_8)));
    writer.write(
        BackupFormat.BLOB, new BlobFrames.Header(manifest.id().hex(), BLOB.length(), 2).encode());
    for (String chunk : chunks) {
      writer.write(BackupFormat.CONTENT, chunk.getBytes(UTF_8));
    }
    writer.end();
    return bytes.toByteArray();
  }

  @Test
  void theFormatOfBlobsIsStable() throws IOException {
    byte[] file = fileWithBlob("wei", "ghts");
    Golden.check("backup-blobs.txt", HexFormat.of().formatHex(file).replaceAll(".{1,64}", "$0\n"));
    List<String> blobs = new ArrayList<>();

    verify(file)
        .forEachBlob(
            new ByteArrayInputStream(file),
            bytes -> {},
            (blob, in) -> blobs.add(blob.copies() + new String(in.readAllBytes(), UTF_8)));

    assertThat(blobs).containsExactly(2 + BLOB);
  }

  @Test
  void theContentOfABlobMustMatchItsHeader() throws IOException {

    assertRefused("wrong length", fileWithBlob("weight"));
    assertRefused("wrong length", fileWithBlob("weights!"));
    assertRefused("unknown frame", fileWithBlob(BLOB, "!"));
  }

  @Test
  void aFileWithBlobsMustHaveTheContentOfEachBlobThatItLists() throws IOException {
    byte[] content = BLOB.getBytes(UTF_8);
    BlobId id = Manifest.of(content.length, Sha256.newDigest().digest(content)).id();
    var entry =
        new CatalogItem.Entry(
            id, 7, 2, 0, List.of("model"), List.of(), List.of(), UnknownFields.NONE);
    Row listed = new Row(ITEM.key(), new Stored.CollectionItem(4, Bytes.of(CODEC.encode(entry))));
    byte[] plain = file(Id.ZERO, CLOCK, listed);
    var promise = new BackupFormat.Frame(BackupFormat.WITH_BLOBS, new byte[0]);
    var header =
        new BackupFormat.Frame(BackupFormat.BLOB, new BlobFrames.Header(id.hex(), 7, 2).encode());
    var abandoned = new BackupFormat.Frame(BackupFormat.ABANDONED, new byte[0]);
    var whole = new BackupFormat.Frame(BackupFormat.CONTENT, content);

    assertThat(BackupSummary.of(verify(plain).contents()).blobs()).isZero();
    assertRefused("lacks its content", prefixed(plain, promise));
    assertRefused("lacks its content", prefixed(plain, promise, header, abandoned));
    assertThat(
            BackupSummary.of(
                    verify(prefixed(plain, promise, header, abandoned, header, whole)).contents())
                .blobs())
        .isOne();
  }

  private static byte[] prefixed(byte[] file, BackupFormat.Frame... frames) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BackupFormat.FrameWriter writer = new BackupFormat.FrameWriter(bytes);
    for (BackupFormat.Frame frame : frames) {
      writer.write(frame.type(), frame.payload());
    }
    BackupFormat.FrameReader reader = new BackupFormat.FrameReader(new ByteArrayInputStream(file));
    for (var frame = reader.next(); frame.type() != BackupFormat.END; frame = reader.next()) {
      writer.write(frame.type(), frame.payload());
    }
    writer.end();
    return bytes.toByteArray();
  }

  @Test
  void aFileThatChangesAfterItsVerificationIsRefused() throws IOException {
    VerifiedBackup verified = verify(fileWithBlob(BLOB));
    var otherRows = new ByteArrayInputStream(sample());
    var otherBlob = new ByteArrayInputStream(fileWithBlob("heights"));

    assertThatThrownBy(() -> verified.forEachPage(otherRows, bytes -> {}, page -> {}))
        .hasMessageContaining("changed");
    assertThatThrownBy(() -> verified.forEachBlob(otherBlob, bytes -> {}, (blob, in) -> {}))
        .hasMessageContaining("changed");
  }

  private static void assertRefused(String reason, byte[] file) {
    assertThatThrownBy(() -> verify(file))
        .isInstanceOf(OperationFailure.class)
        .hasMessageContaining(reason);
  }
}
