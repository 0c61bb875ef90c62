package io.kringle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Sha256;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A download between real processes survives the death of its receiver, tracker and source. */
@Tag("long")
class BlobThroughKillsTest {
  private static final int LENGTH = 16 << 20;

  /** Covers the pieces that are in flight when a node dies, and those of the end game. */
  private static final int REFETCHED_BYTES = LENGTH / 8;

  @TempDir Path directory;

  @Test
  void aDownloadResumesAndFinishesWithoutTheTrackerAndTheSource() throws IOException {
    byte[] content = new byte[LENGTH];
    new Random(1).nextBytes(content);
    String id = idOf(content);
    String path = "/v1/blobs/" + id;
    String slow =
        Files.writeString(directory.resolve("slow.conf"), "kringle.blobs.download-rate = 1500 KiB")
            .toString();

    try (ProcessRing ring = new ProcessRing(directory)) {
      ring.startAll(List.of("tracker"), "--id", id.substring(0, 40));
      String seed = ring.node("tracker").listen();
      CompletableFuture<JvmNode> starting =
          ring.startAsync("receiver", "--seeds", seed, "--config", slow);
      ring.startAll(List.of("source", "other"), "--seeds", seed);
      ring.ready("receiver", starting.join());
      ring.awaitWhole();
      HttpResponse<String> stored =
          Web.send(
              ring.web("source")
                  .at("/v1/blobs?copies=1")
                  .POST(BodyPublishers.ofByteArray(content)));
      assertThat(Web.json(stored).path("id").asString()).as(stored.body()).isEqualTo(id);

      CompletableFuture<?> aborted = Web.sendAsync(ring.web("receiver").at(path));
      double before =
          Await.await().until(() -> metric(ring, "cache_bytes"), bytes -> bytes > LENGTH / 3.0);
      ring.node("receiver").kill();
      Await.await().until(aborted::isDone);
      ring.startAll(List.of("receiver"), "--config", slow);
      ring.awaitWhole();
      CompletableFuture<byte[]> resumed =
          CompletableFuture.supplyAsync(
              () -> Web.bytes(ring.web("receiver").at(path)), task -> new Thread(task).start());
      Await.await().until(() -> resumed.isDone() || metric(ring, "received_bytes_total") > 0);

      // The tracker also has the only durable copy, so the new tracker has to learn of the source.
      ring.node("tracker").kill();
      Await.await().until(() -> ring.web("other").get(path + "/status").statusCode() == 200);
      assertThat(Arrays.mismatch(Web.bytes(ring.web("other").at(path)), content)).isEqualTo(-1);
      ring.node("source").kill();

      assertThat(Arrays.mismatch(Await.join(resumed), content)).isEqualTo(-1);
      assertThat(metric(ring, "received_bytes_total"))
          .isLessThanOrEqualTo(LENGTH - before + REFETCHED_BYTES);
      assertThat(ring.hasBrokenDown()).isFalse();
    }
  }

  private static String idOf(byte[] content) {
    int size = Manifest.pieceSizeFor(content.length);
    ByteBuffer hashes =
        ByteBuffer.allocate(Manifest.piecesFor(content.length) * Manifest.HASH_BYTES);
    for (int at = 0; at < content.length; at += size) {
      hashes.put(Sha256.newDigest().digest(Arrays.copyOfRange(content, at, at + size)));
    }
    return Manifest.of(content.length, hashes.array()).id().hex();
  }

  private static double metric(ProcessRing ring, String name) {
    return ring.web("receiver")
        .get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith("kringle_blobs_" + name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }
}
