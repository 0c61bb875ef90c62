package io.kringle.blobs.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException.Kind;
import io.kringle.testkit.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Files that are damaged or removed behind the store's back. */
@Tag("long")
class DamagedFilesTest extends DiskFixture {
  private final byte[] content = content(1, 3 * PIECE + 5);

  enum Damage {
    REMOVED,
    TRUNCATED,
    REPLACED;

    void apply(Path file) {
      try {
        byte[] zeros = new byte[this == REPLACED ? (int) Files.size(file) : 0];
        if (this != TRUNCATED) {
          Files.delete(file);
        }
        if (this != REMOVED) {
          Files.write(file, zeros);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private Path file(String suffix) {
    return directory().resolve(manifest(content).id() + suffix);
  }

  @Test
  void bitFlipInMetadataFileLosesNeitherDataNorPin() throws IOException {
    put(content).keep(Purpose.PINNED, true);
    for (Path side : List.of(file(".manifest"), file(".state"))) {
      byte[] intact = Files.readAllBytes(side);
      int step = side.equals(file(".state")) ? 1 : 37;
      for (int bit = 0; bit < 8 * intact.length; bit += step) {
        byte[] flipped = intact.clone();
        flipped[bit / 8] ^= (byte) (1 << bit % 8);
        Files.write(side, flipped);

        restart(0, 0);
        store.trim();

        assertThat(find(content).isKept(Purpose.PINNED)).isTrue();
        assertThat(find(content).isComplete()).isTrue();
        assertThat(file(".manifest")).hasBinaryContent(manifest(content).encode());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void damageIsNoticedLongBeforeTheNextScrub(Damage damage) throws IOException {
    long start = System.nanoTime();
    put(content).keep(Purpose.DURABLE, true);

    damage.apply(file(".data"));
    // File times are too coarse to order writes within one millisecond.
    Files.setLastModifiedTime(file(".state"), FileTime.fromMillis(0));

    Await.await().until(() -> find(content).pieces().isEmpty());
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isLessThan(Scrubber.PAUSE_BETWEEN_PASSES);
  }

  @Test
  void dataThatChangedWhileTheNodeWasDownIsNotSynced() throws IOException {
    put(content).keep(Purpose.DURABLE, true);
    Damage.REPLACED.apply(file(".data"));
    Files.setLastModifiedTime(file(".state"), FileTime.fromMillis(0));

    restart(0, 0);

    assertThat(find(content).sync()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void blobIsRecoveredFromDataFileAloneAndProtectedFromEviction(Damage damage) {
    put(content);
    damage.apply(file(".manifest"));
    damage.apply(file(".state"));

    restart(0, 0);
    store.trim();

    assertThat(find(content).isComplete()).isTrue();
    assertThat(List.of(Purpose.DURABLE, Purpose.PINNED)).allMatch(find(content)::isKept);
  }

  @Test
  void goodPiecesWaitForTheirManifest() throws IOException {
    BlobFile before = put(content);
    before.keep(Purpose.PINNED, true);
    rot(before, PIECE);
    Damage.TRUNCATED.apply(file(".manifest"));
    restart();
    assertThat(store.list()).isEmpty();
    assertThat(store.usage().strayFiles()).isEqualTo(3);

    capacity = 0;
    assertFails(Kind.NO_SPACE, () -> store.create(manifest(content)));
    capacity = 1L << 40;
    BlobFile after = store.create(manifest(content)).file();

    assertThat(after.pieces().stream()).containsExactly(0, 2, 3);
    assertThat(after.isKept(Purpose.PINNED)).isTrue();
    assertThat(store.usage().strayFiles()).isZero();
  }

  @Test
  void strayFilesAreKeptAndCounted() throws IOException {
    put(content);
    List<Path> strays = new ArrayList<>(List.of(file(".data.bak")));
    for (String name : List.of("notes.txt", "model.data", "model.manifest", "model.tmp")) {
      strays.add(directory().resolve(name));
    }
    for (Path stray : strays) {
      Files.write(stray, content);
    }

    restart();

    assertThat(strays).allMatch(Files::exists);
    assertThat(store.usage().strayFiles()).isEqualTo(strays.size());
  }

  /** Returns a progress listener that damages the temporary file in a directory once. */
  private static LongConsumer damaging(Path directory, Damage damage, long atBytes) {
    return bytes ->
        list(directory).stream()
            .filter(file -> bytes == atBytes && file.toString().endsWith(".tmp"))
            .forEach(damage::apply);
  }

  @ParameterizedTest
  @EnumSource
  void aCopyWhoseTemporaryFileIsDamagedFailsAndKeepsTheTarget(Damage damage) throws IOException {
    BlobFile file = put(content);
    Path target = Files.writeString(root.resolve("target"), "old");

    for (long at : new long[] {PIECE, content.length}) {
      assertFails(Kind.INVALID, () -> file.copyTo(target, PATIENT, damaging(root, damage, at)));
    }

    assertThat(target).hasContent("old");
    assertThat(list(root)).containsExactlyInAnyOrder(directory(), target);
  }

  @ParameterizedTest
  @EnumSource
  void aPutWhoseTemporaryFileIsDamagedStoresNothing(Damage damage) {
    ByteArrayInputStream source = new ByteArrayInputStream(content(1, 20 * PIECE));
    LongConsumer progress = damaging(directory(), damage, 16 * PIECE);

    assertFails(Kind.CORRUPT, () -> store.ingest(source, progress, id -> {}));

    assertThat(directory()).isEmptyDirectory();
  }

  @ParameterizedTest
  @EnumSource
  void aDownloadWhoseDataFileIsDamagedIsNotSynced(Damage damage) {
    BlobFile file = store.create(manifest(content)).file();
    receive(file, content, 0, 1);
    damage.apply(file.data());
    receive(file, content, 2, 3);

    assertThat(file.sync()).isFalse();
    assertThat(lost).containsExactly(0, 1);
  }

  @Test
  void allPiecesOfATruncatedDataFileAreLostAtOnce() throws IOException {
    BlobFile file = put(content);
    Files.write(file.data(), Arrays.copyOf(content, PIECE));

    assertThat(file.serve(2)).isFalse();

    assertThat(file.pieces().stream()).containsExactly(0);
  }
}
