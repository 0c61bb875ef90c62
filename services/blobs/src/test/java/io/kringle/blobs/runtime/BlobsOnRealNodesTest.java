package io.kringle.blobs.runtime;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.BlobProgress;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class BlobsOnRealNodesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void aBlobOutlivesItsOriginAndAGetEndsWithItsNode() throws IOException {
    byte[] content = new byte[200_000];
    new SplittableRandom(1).nextBytes(content);
    Path source = Files.write(directory.resolve("source"), content);
    Path target = directory.resolve("target");
    try (Kringle origin = Kringle.builder().startAndWait()) {
      String id = origin.blobs().put(source, BlobOptions.DEFAULT.copies(1)).await(LIMIT).id();
      try (Kringle heir = Kringle.builder().seeds(origin.endpoint()).startAndWait()) {
        origin.leave(true, LIMIT).await(LIMIT);

        assertThat(heir.blobs().stat(id).await(LIMIT).nodes())
            .singleElement()
            .matches(copy -> copy.durable() && copy.node().equals(heir.id()));
        List<BlobProgress> progress = new CopyOnWriteArrayList<>();
        heir.blobs().get(id, target, progress::add).await(LIMIT);
        assertThat(target).hasBinaryContent(content);
        BlobProgress last = new BlobProgress(content.length, content.length);
        await().until(() -> progress.contains(last));

        assertThatExceptionOfType(KringleException.class)
            .isThrownBy(() -> getAndStop(heir, id).await(LIMIT))
            .matches(failure -> failure.kind() == KringleException.Kind.CLOSED);
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("source", "target");
      }
    }
  }

  /** Starts a get on a node that is too slow to finish it, and stops the node. */
  private KringleFuture<BlobInfo> getAndStop(Kringle holder, String id) {
    try (Kringle slow =
        Kringle.builder()
            .seeds(holder.endpoint())
            .set("blobs.download-rate", "1 KiB")
            .startAndWait()) {
      KringleFuture<BlobInfo> get = slow.blobs().get(id, directory.resolve("unfinished"));
      await().until(() -> holder.blobs().stat(id).await().nodes().size() == 2);
      return get;
    }
  }
}
