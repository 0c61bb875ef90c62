package io.kringle.blobs.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.KringleException.Kind;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.Manifest;
import io.kringle.blobs.runtime.disk.PieceWriter.Outcome;
import io.kringle.common.Sha256;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BlobFileTest extends DiskFixture {
  private final byte[] content = content(1, 3 * PIECE + 5);

  private BlobFile empty() {
    return store.create(manifest(content)).file();
  }

  @Test
  void aCorruptWriterNeverSpoilsAnHonestOne() throws IOException {
    // Each writer takes three steps: two chunks, and the finish. Tries every interleaving.
    for (int order = 0; order < 64; order++) {
      if (Integer.bitCount(order) != 3) {
        continue;
      }
      BlobFile file = empty();
      PieceWriter[] writers = {file.write(0), file.write(0)};
      byte[][] sent = {content, new byte[PIECE]};
      int[] steps = new int[2];
      for (int turn = 0; turn < 6; turn++) {
        int who = order >> turn & 1;
        int step = steps[who]++;
        if (step < 2) {
          writers[who].write(ByteBuffer.wrap(sent[who], step * PIECE / 2, PIECE / 2));
        } else {
          assertThat(writers[who].finish()).isEqualTo(who == 0 ? Outcome.STORED : Outcome.CORRUPT);
        }
        assertThat(file.serve(0)).isEqualTo(steps[0] == 3);
      }
      assertThat(Files.readAllBytes(file.data())).isEqualTo(Arrays.copyOf(content, PIECE));
      assertThat(store.delete(file.manifest().id())).isTrue();
      assertThat(directory()).isEmptyDirectory();
    }
    assertThat(lost).isEmpty();
  }

  @Test
  void anOverlongOrRepeatedPieceChangesNothing() {
    BlobFile file = empty();
    receive(file, content, 1);
    PieceWriter overlong = file.write(0);
    overlong.write(ByteBuffer.wrap(content, 0, PIECE));
    overlong.write(ByteBuffer.allocate(9));
    PieceWriter repeated = file.write(1);
    repeated.write(ByteBuffer.wrap(content, PIECE, PIECE));

    assertThat(overlong.finish()).isEqualTo(Outcome.CORRUPT);
    assertThat(repeated.finish()).isEqualTo(Outcome.DUPLICATE);
    assertThat(file.serve(1)).isTrue();
  }

  @Test
  void damageIsFoundWhenAPieceIsServedReadOrCopied() throws IOException {
    rot(put(content), 0);
    restart();
    BlobFile file = find(content);
    rot(file, PIECE);
    rot(file, 3 * PIECE);

    assertThat(file.serve(0)).isFalse();
    assertThat(file.isSynced()).isFalse();
    try (InputStream in = file.read(PIECE, 9, PATIENT, piece -> receive(file, content, piece))) {
      assertThat(in).hasBinaryContent(Arrays.copyOfRange(content, PIECE, PIECE + 9));
    }
    assertFails(
        Kind.UNAVAILABLE,
        () -> file.copyTo(root.resolve("target"), Duration.ofMillis(1), bytes -> {}));

    assertThat(lost).containsExactly(0, 1, 3);
    assertThat(list(root)).containsExactly(directory());
    restart();
    assertThat(find(content).pieces().stream()).containsExactly(1, 2);
    assertThat(put(content).serve(0)).isTrue();
  }

  @Test
  void damageInTheMiddleOfAReadIsNotHandedOut() throws IOException {
    // The smallest blob whose pieces have two chunks. It is sparse: only its first piece exists.
    byte[] piece = content(1, 2 * FileIo.CHUNK_BYTES);
    byte[] hashes = Arrays.copyOf(Sha256.newDigest().digest(piece), 1024 * Manifest.HASH_BYTES);
    BlobFile file = store.create(Manifest.of(1024L * piece.length, hashes)).file();

    try (InputStream in =
        file.read(1, piece.length - 1, PATIENT, missing -> receive(file, piece, 0))) {
      assertThat(in.read()).isEqualTo(piece[1] & 0xff);
      rot(file, piece.length - 1);
      assertThat(in).hasBinaryContent(Arrays.copyOfRange(piece, 2, piece.length));
    }
    assertThat(lost).containsExactly(0);
  }

  @Test
  void piecesThatAPowerLossTookDoNotCountAsSynced() throws IOException {
    BlobFile before = empty();
    receive(before, content, 0, 1, 2);
    assertThat(before.sync()).isFalse();
    rot(before, PIECE);
    restart();
    BlobFile file = empty();
    receive(file, content, 3);

    assertThat(file.sync()).isFalse();
    assertThat(lost).containsExactly(1);
    receive(file, content, 1);
    assertThat(file.sync()).isTrue();
    restart();
    assertThat(find(content).isSynced()).isTrue();
  }

  @Test
  void theScrubberFindsDamageInKeptCopiesOnly() throws IOException {
    BlobFile durable = put(content);
    durable.keep(Purpose.DURABLE, true);
    rot(durable, 2 * PIECE);
    rot(put(content(2, PIECE)), 0);
    NavigableMap<BlobId, BlobFile> files = new ConcurrentSkipListMap<>();
    store.list().forEach(file -> files.put(file.manifest().id(), file));
    Scrubber scrubber = new Scrubber(files);

    assertThat(
            Stream.generate(scrubber::step)
                .limit(5)
                .toList()
                .indexOf(Scrubber.PAUSE_BETWEEN_PASSES))
        .isEqualTo(4);
    assertThat(lost).containsExactly(2);
  }

  @Test
  void aTargetIsReplacedOnlyWhenAllPiecesHaveArrived() throws IOException {
    BlobFile file = empty();
    Path target = Files.writeString(root.resolve("target"), "old");
    receive(file, content, 3);

    file.copyTo(
        target,
        PATIENT,
        bytes -> {
          assertThat(target).hasContent("old");
          if (!file.isComplete()) {
            receive(file, content, file.pieces().nextClearBit(0));
          }
        });

    assertThat(target).hasBinaryContent(content);
    assertFails(Kind.INVALID, () -> file.copyTo(root, PATIENT, bytes -> {}));
    assertFails(Kind.INVALID, () -> file.copyTo(root.resolve("no/such"), PATIENT, bytes -> {}));
    assertThatThrownBy(() -> file.copyTo(root.resolve("no/such"), PATIENT, bytes -> {}))
        .hasMessageEndingWith("its directory does not exist");
    capacity = content.length;
    assertFails(Kind.NO_SPACE, () -> file.copyTo(root.resolve("other"), PATIENT, bytes -> {}));
    assertThat(list(root)).containsExactlyInAnyOrder(directory(), target);
    assertThat(list(directory())).hasSize(3);
  }

  @Test
  void aBlockedReaderWakesForItsPieceAndForClosingAndDeletion() throws Exception {
    BlobFile file = empty();
    List<InputStream> streams =
        Stream.of(7, PIECE, PIECE).map(at -> file.read(at, 1, PATIENT, piece -> {})).toList();
    List<FutureTask<Integer>> reads = new ArrayList<>();
    for (InputStream stream : streams) {
      reads.add(new FutureTask<>(stream::read));
      Thread thread = new Thread(reads.getLast());
      thread.start();
      Await.await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    }

    receive(file, content, 0);
    assertThat(reads.get(0).get()).isEqualTo(content[7] & 0xff);
    streams.get(1).close();
    assertThat(reads.get(1))
        .failsWithin(PATIENT)
        .withThrowableThat()
        .withMessageContaining("closed");
    store.delete(file.manifest().id());
    assertThat(reads.get(2))
        .failsWithin(PATIENT)
        .withThrowableThat()
        .withMessageContaining("deleted");
    assertFails(Kind.NOT_FOUND, () -> receive(file, content, 1));
    assertThat(directory()).isEmptyDirectory();
  }
}
