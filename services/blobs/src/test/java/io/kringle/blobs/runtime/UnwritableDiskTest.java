package io.kringle.blobs.runtime;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.Finding;
import io.kringle.Kringle;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One real node of three cannot write blobs. */
@Tag("long")
class UnwritableDiskTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path data;
  private final List<Kringle> nodes = new ArrayList<>();

  @AfterEach
  void stopAll() {
    nodes.stream()
        .map(Kringle::stop)
        .toList()
        .forEach(stop -> stop.exceptionally(any -> null).await());
  }

  /** Starts a ring, and returns the only node that has a data directory. */
  private Kringle start(long reserveBytes) {
    nodes.add(Kringle.builder().startAndWait());
    nodes.add(Kringle.builder().seeds(nodes.get(0).endpoint()).startAndWait());
    return startWithData(reserveBytes);
  }

  private Kringle startWithData(long reserveBytes) {
    nodes.add(
        Kringle.builder()
            .seeds(nodes.get(0).endpoint())
            .set("data", data.toString())
            .set("store.reserve", reserveBytes / 1024 + " KiB")
            .startAndWait());
    await().until(() -> nodes.stream().allMatch(node -> node.health().await(LIMIT).isReady()));
    return nodes.get(2);
  }

  private static BlobInfo put(Kringle node, int length) {
    return node.blobs()
        .put(new ByteArrayInputStream(new byte[length]), BlobOptions.DEFAULT)
        .await(LIMIT);
  }

  private static List<String> faults(Kringle node) {
    return node.health().await(LIMIT).risks().stream()
        .filter(line -> line.startsWith("blobs cannot be written"))
        .toList();
  }

  @Test
  void putsGoOnWithAMajorityAndTheFindingEndsWithItsCause() throws IOException {
    Kringle broken = start(1 << 20);
    BlobInfo before = put(nodes.get(0), 1);
    Path blobs = data.resolve("blobs");
    Path aside = Files.move(blobs, data.resolve("aside"));
    // Permissions do not bind the superuser, but nobody can write into a regular file.
    Files.createFile(blobs);

    List<BlobInfo> during = List.of(put(nodes.get(0), 2), put(nodes.get(0), 50_000));
    assertThat(before.copies()).isEqualTo(3);
    assertThat(during).extracting(BlobInfo::copies).containsOnly(2);
    assertThat(faults(broken)).hasSize(1);
    assertThatThrownBy(() -> put(broken, 3))
        .message()
        .doesNotContain("Exception")
        .contains("the node " + broken.members().self().name(), "put through another node")
        .endsWith(Finding.STORAGE_FAILED.tag(""));

    Files.delete(blobs);
    Files.move(aside, blobs);
    await().until(() -> faults(broken).isEmpty());
    for (BlobInfo blob : during) {
      await().until(() -> broken.blobs().info(blob.id()).await(LIMIT).copies() == 3);
    }
  }

  @Test
  void theFindingShowsTheErrorOfTheSystem() throws IOException {
    Kringle broken = start(1 << 20);
    Files.createFile(data.resolve("blobs"));

    assertThat(put(nodes.get(0), 1).copies()).isEqualTo(2);
    assertThat(faults(broken))
        .singleElement()
        .asString()
        .contains("blobs already exists")
        .endsWith(Finding.STORAGE_FAILED.tag(""));
  }

  @Test
  void aDiskWithoutRoomForAnyBlobFailsNoPutAndDelaysNoRestart() {
    long reserveBytes = data.toFile().getUsableSpace() / 10 * 6;
    Kringle full = start(reserveBytes);

    assertThat(put(nodes.get(0), 1).copies()).isEqualTo(2);
    assertThat(faults(full)).singleElement().asString().endsWith(Finding.DISK_NEARLY_FULL.tag(""));

    nodes.remove(2).stop().await(LIMIT);
    assertThat(faults(startWithData(reserveBytes))).hasSize(1);
  }
}
