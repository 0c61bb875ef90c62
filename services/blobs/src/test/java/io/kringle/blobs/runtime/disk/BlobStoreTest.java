package io.kringle.blobs.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleBlobs;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.BlobId;
import io.kringle.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BlobStoreTest extends DiskFixture {
  @Test
  void aFileAndAStreamWithTheSameContentHaveOneId() throws IOException {
    assertThat(directory()).doesNotExist();
    for (int length : new int[] {0, 1, PIECE, 16 * PIECE, 20 * PIECE + 7}) {
      byte[] content = content(1, length);
      BlobFile file =
          store.ingest(Files.write(root.resolve("source"), content), bytes -> {}, id -> {}).file();

      assertThat(file.manifest().id()).isEqualTo(manifest(content).id());
      assertThat(put(content)).isSameAs(file);
      assertThat(file.isSynced()).isTrue();
      file.copyTo(root.resolve("target"), PATIENT, bytes -> {});
      assertThat(root.resolve("target")).hasBinaryContent(content);
    }
    assertThat(list(directory())).hasSize(5 * 3);
  }

  @Test
  void storedFilesArePrivateAndACopyHasTheDefaultPermissions() throws IOException {
    put(content(1, PIECE)).copyTo(root.resolve("target"), PATIENT, bytes -> {});

    try (Stream<Path> files = Files.walk(directory())) {
      for (Path file : files.toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .as("%s", file)
            .endsWith("------");
      }
    }
    assertThat(Files.getPosixFilePermissions(root.resolve("target")))
        .isEqualTo(Files.getPosixFilePermissions(Files.createFile(root.resolve("plain"))));
  }

  @Test
  void aFailedIngestHasANamedErrorAndLeaksNoSpace() throws IOException {
    byte[] content = content(1, 40 * PIECE);
    capacity = content.length;
    Path source = Files.write(root.resolve("source"), content);
    Path huge = root.resolve("huge");
    FileIo.write(huge, KringleBlobs.MAX_LENGTH, ByteBuffer.allocate(1));
    InputStream broken = InputStream.nullInputStream();
    broken.close();
    InputStream aborted = new SequenceInputStream(new ByteArrayInputStream(content), broken);

    assertFails(
        Kind.CORRUPT,
        () -> store.ingest(source, bytes -> source.toFile().setLastModified(bytes), id -> {}));
    assertFails(
        Kind.CORRUPT,
        () ->
            store.ingest(
                source,
                bytes -> FileIo.write(source, content.length, ByteBuffer.allocate(1)),
                id -> {}));
    assertFails(Kind.NO_SPACE, () -> store.ingest(source, bytes -> {}, id -> {}));
    assertFails(Kind.NO_SPACE, () -> put(content(1, content.length + 1)));
    assertFails(Kind.INVALID, () -> store.ingest(aborted, bytes -> {}, id -> {}));
    assertFails(Kind.INVALID, () -> store.ingest(root.resolve("absent"), bytes -> {}, id -> {}));
    assertFails(Kind.INVALID, () -> store.ingest(root, bytes -> {}, id -> {}));
    assertFails(Kind.TOO_LARGE, () -> store.ingest(huge, bytes -> {}, id -> {}));
    assertFails(
        Kind.TOO_LARGE,
        () -> store.ingest(new ByteArrayInputStream(content), 30 * PIECE, bytes -> {}, id -> {}));

    assertThat(directory()).isEmptyDirectory();
    assertThat(put(content).isComplete()).isTrue();
  }

  @Test
  void reservationsLeaveTwiceTheReserveOfTheStore() {
    capacity = 10 * PIECE;
    restart(Long.MAX_VALUE, 2 * PIECE);
    byte[] content = content(2, 3 * PIECE);
    BlobFile.Hold first = store.create(manifest(content(1, 4 * PIECE)));

    assertFails(Kind.NO_SPACE, () -> store.create(manifest(content)));
    assertThat(list(directory())).hasSize(3);
    first.close();
    BlobFile second = store.create(manifest(content)).file();

    capacity = 3 * PIECE;
    assertFails(Kind.NO_SPACE, () -> receive(second, content, 0));
    assertFails(Kind.NO_SPACE, () -> second.read(0, 1, PATIENT, piece -> {}).read());
  }

  @Test
  void evictionTakesTheLeastRecentlyUsedAndSparesKeptAndHeldCopies() {
    List<BlobFile> files =
        IntStream.range(0, 5).mapToObj(seed -> put(content(seed, PIECE))).toList();
    files.get(0).keep(Purpose.DURABLE, true);
    files.get(1).keep(Purpose.PINNED, true);
    restart(3 * PIECE, 0);
    List<BlobId> ids = files.stream().map(file -> file.manifest().id()).toList();
    BlobFile.Hold held = store.find(ids.get(2)).orElseThrow().hold();
    store.find(ids.get(4)).orElseThrow().hold().close();
    assertThat(store.find(ids.get(3)).orElseThrow().serve(0)).isTrue();

    put(content(5, PIECE));
    store.trim();
    assertThat(evicted).containsExactly(ids.get(4));

    BlobFile.Hold large = store.create(manifest(content(6, 9 * PIECE)));
    store.trim();
    assertThat(store.list()).hasSize(4).contains(held.file(), large.file());
    assertThat(store.usage()).isEqualTo(new BlobStore.Usage(4, 2 * PIECE, PIECE, 0));
  }

  @Test
  void aFullDiskEvictsOnlyIfThatHelps() {
    capacity = 4 * PIECE;
    BlobFile cached = put(content(1, 2 * PIECE));

    assertFails(Kind.NO_SPACE, () -> store.create(manifest(content(2, 5 * PIECE))));
    assertThat(evicted).isEmpty();
    store.create(manifest(content(2, 4 * PIECE)));
    assertThat(evicted).containsExactly(cached.manifest().id());
  }

  @Test
  void aRestartKeepsFinishedPiecesAndRemovesRemains() throws IOException {
    byte[] content = content(1, 4 * PIECE - 1);
    BlobFile file = store.create(manifest(content)).file();
    receive(file, content, 3, 1);
    file.write(0).write(ByteBuffer.allocate(100));
    file.write(0).write(ByteBuffer.allocate(100));
    UUID get = new UUID(1, 2);
    Path outside = Files.createFile(root.resolve(".kringle-" + get + ".tmp"));
    Files.writeString(directory().resolve(get + ".pointer"), outside.toString());
    Files.write(directory().resolve("a".repeat(64) + ".manifest"), new byte[3]);
    Files.write(directory().resolve("a".repeat(64) + ".data"), new byte[0]);

    restart();
    assertThat(find(content).pieces().stream()).containsExactly(1, 3);
    assertThat(list(directory())).hasSize(3);
    assertThat(outside).doesNotExist();

    Files.write(directory().resolve(file.manifest().id() + ".state"), new byte[99]);
    restart();
    assertThat(find(content).pieces().stream()).containsExactly(1, 3);
  }

  @Test
  void onlyANewCopyIsProvisionalUntilItIsEstablishedAlsoAcrossRestarts() {
    byte[] content = content(1, 3 * PIECE);
    store.createProvisional(manifest(content)).close();
    restart();
    assertThat(find(content).isProvisional()).isTrue();

    find(content).establish();
    store.createProvisional(manifest(content)).close();
    store.ingest(new ByteArrayInputStream(content), bytes -> {}, hashed -> {}).close();
    restart();

    assertThat(find(content).isProvisional()).isFalse();
  }

  @Test
  void theStateFileHasAStableFormat() {
    byte[] content = content(1, 3 * PIECE);
    BlobFile file = store.create(manifest(content)).file();
    file.keep(Purpose.PINNED, true);
    receive(file, content, 1);

    assertThat(directory().resolve(file.manifest().id() + ".state"))
        .hasBinaryContent(new byte[] {1, 'n', 'y', 'n', 'n', 'n', 'y', 'n'});
  }

  @Test
  void aFullDiskOfATargetIsNotBlamedOnTheNode() {
    DiskSpace space = DiskSpace.ofTarget(Path.of("model.bin"), () -> 0);

    assertThatThrownBy(() -> space.check(1))
        .hasMessageContaining("model.bin: its disk lacks 1 MiB")
        .hasMessageNotContaining("store.reserve");
  }

  @Test
  void onlyTheTemporaryDirectoriesOfDeadProcessesAreDeleted() throws IOException {
    Path killed = directoryWith("kringle-blobs-killed", "lock");
    Path running = directoryWith("kringle-blobs-running", "lock");
    Path starting = directoryWith("kringle-blobs-starting", "lock.tmp");
    Path unrelated = directoryWith("unrelated", "lock");
    Files.createSymbolicLink(root.resolve("kringle-blobs-link"), unrelated);

    try (FileChannel owner = FileChannel.open(running.resolve("lock"), StandardOpenOption.WRITE)) {
      assertThat(owner.tryLock()).isNotNull();
      TemporaryDirectory first = new TemporaryDirectory(root);
      new TemporaryDirectory(root).close();
      assertThat(first.path().resolve("lock")).exists();
      first.close();
    }

    assertThat(killed).doesNotExist();
    assertThat(List.of(running, starting, unrelated))
        .allSatisfy(kept -> assertThat(list(kept)).hasSize(2));
  }

  private Path directoryWith(String name, String lock) throws IOException {
    Path directory = Files.createDirectory(root.resolve(name));
    Files.createFile(directory.resolve(lock));
    Files.createFile(directory.resolve("blob.data"));
    return directory;
  }

  @Test
  void aTemporaryDirectoryWithManyFilesDisappearsAfterItsClose() throws IOException {
    TemporaryDirectory temporary = new TemporaryDirectory(root);
    for (int number = 0; number <= TemporaryDirectory.MAX_FILES_TO_AWAIT; number++) {
      Files.createFile(temporary.path().resolve(number + ".data"));
    }

    temporary.close();

    Await.await().until(() -> Files.notExists(temporary.path()));
  }

  @Test
  void aTemporaryDirectoryDisappearsOnClose() {
    store.close();
    store = BlobStore.open(Optional.empty(), PIECE, 0, this);
    BlobFile file = put(content(1, 1));
    store.close();

    assertThat(file.data().getParent()).doesNotExist();
    assertFails(Kind.CLOSED, () -> put(content(1, 1)));
  }
}
