package io.kringle.blobs.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A blob store on a disk whose capacity the test sets. */
abstract class DiskFixture implements BlobStore.Listener {
  static final int PIECE = 16 << 10;
  static final Duration PATIENT = Duration.ofMinutes(2);

  @TempDir Path root;
  final List<Integer> lost = new CopyOnWriteArrayList<>();
  final List<BlobId> evicted = new CopyOnWriteArrayList<>();
  volatile long capacity = 1L << 40;
  BlobStore store;

  @BeforeEach
  void restart() {
    restart(Long.MAX_VALUE, 0);
  }

  /** Closing writes nothing, so this is also what follows {@code kill -9}. */
  void restart(long cacheBytes, long reserveBytes) {
    if (store != null) {
      store.close();
    }
    store =
        new BlobStore(
                Optional.of(directory()),
                cacheBytes,
                reserveBytes,
                this,
                at -> capacity - dataBytes())
            .load();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Override
  public void pieceLost(BlobFile file, int piece) {
    lost.add(piece);
  }

  @Override
  public void evicted(BlobId id) {
    evicted.add(id);
  }

  Path directory() {
    return root.resolve("blobs");
  }

  private long dataBytes() {
    return list(directory()).stream()
        .filter(file -> file.toString().matches(".*\\.(data|tmp)"))
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  static List<Path> list(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static byte[] content(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  static Manifest manifest(byte[] content) {
    int size = Manifest.pieceSizeFor(content.length);
    ByteBuffer hashes =
        ByteBuffer.allocate(Manifest.piecesFor(content.length) * Manifest.HASH_BYTES);
    for (int at = 0; at < content.length; at += size) {
      hashes.put(
          Sha256.newDigest()
              .digest(Arrays.copyOfRange(content, at, Math.min(content.length, at + size))));
    }
    return Manifest.of(content.length, hashes.array());
  }

  BlobFile put(byte[] content) {
    try (BlobFile.Hold hold =
        store.ingest(new ByteArrayInputStream(content), bytes -> {}, id -> {})) {
      return hold.file();
    }
  }

  BlobFile find(byte[] content) {
    return store.find(manifest(content).id()).orElseThrow();
  }

  static void receive(BlobFile file, byte[] content, int... pieces) {
    for (int piece : pieces) {
      PieceWriter writer = file.write(piece);
      writer.write(
          ByteBuffer.wrap(
              content, (int) file.manifest().offset(piece), file.manifest().pieceLength(piece)));
      assertThat(writer.finish()).isEqualTo(PieceWriter.Outcome.STORED);
    }
  }

  static void rot(BlobFile file, long position) throws IOException {
    try (RandomAccessFile data = new RandomAccessFile(file.data().toFile(), "rw")) {
      data.seek(position);
      int old = data.read();
      data.seek(position);
      data.write(old ^ 1);
    }
  }

  static void assertFails(Kind kind, ThrowingCallable call) {
    assertThatThrownBy(call)
        .satisfies(thrown ->
            assertThat(thrown instanceof KringleException ? thrown : thrown.getCause())
                .isInstanceOfSatisfying(
                    KringleException.class,
                    e -> assertThat(e.kind()).as(e.getMessage()).isEqualTo(kind)));
  }
}
