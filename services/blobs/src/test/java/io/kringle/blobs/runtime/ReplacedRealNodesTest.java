package io.kringle.blobs.runtime;

import static io.kringle.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.BlobPage;
import io.kringle.Kringle;
import io.kringle.KringleBlobs;
import io.kringle.KringleFuture;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaces embedded nodes that have default settings, and waits only for readiness. */
@Tag("long")
class ReplacedRealNodesTest {
  private static final int BLOBS = Integer.getInteger("kringle.test.blobs", 100);
  private static final int CONCURRENCY = 32;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Deque<Kringle> nodes = new ArrayDeque<>();

  @AfterEach
  void stopAll() {
    nodes.stream()
        .map(Kringle::stop)
        .toList()
        .forEach(stop -> stop.exceptionally(any -> null).await());
  }

  @Test
  void aRollingReplacementLosesNoSmallBlobAndNoStopTimesOut() throws IOException {
    nodes.add(Kringle.builder().startAndWait());
    addAndAwaitReadiness();
    addAndAwaitReadiness();
    List<String> ids = putAll(nodes.getFirst().blobs());

    for (int round = 0; round < 3; round++) {
      addAndAwaitReadiness();
      nodes.removeFirst().stop().await(LIMIT);
    }

    KringleBlobs blobs = nodes.getLast().blobs();
    await().pollInterval(Duration.ofSeconds(1)).until(() -> withAllCopies(blobs) == BLOBS);
    for (int number = 0; number < BLOBS; number++) {
      try (InputStream content = blobs.read(ids.get(number), 0, Long.MAX_VALUE).await(LIMIT)) {
        assertThat(content).hasBinaryContent(content(number));
      }
    }
  }

  private void addAndAwaitReadiness() {
    Kringle added = Kringle.builder().seeds(nodes.getLast().endpoint()).startAndWait();
    nodes.add(added);
    await().until(() -> added.health().await(LIMIT).isReady());
  }

  /** Every fiftieth blob is too long for the catalog to carry its content. */
  private static byte[] content(int number) {
    return ("blob " + number).repeat(number % 50 == 0 ? 1_000 : 1).getBytes(UTF_8);
  }

  private static List<String> putAll(KringleBlobs blobs) {
    List<KringleFuture<BlobInfo>> puts = new ArrayList<>();
    for (int number = 0; number < BLOBS; number++) {
      // The concurrency grows slowly, because a new JVM is slow.
      if (number > 0) {
        puts.get(Math.max(number - CONCURRENCY, (number - 1) * 3 / 4)).await(LIMIT);
      }
      puts.add(blobs.put(new ByteArrayInputStream(content(number)), BlobOptions.DEFAULT));
    }
    return puts.stream().map(put -> put.await(LIMIT).id()).toList();
  }

  private static long withAllCopies(KringleBlobs blobs) {
    long count = 0;
    String cursor = "";
    do {
      BlobPage page = blobs.list(cursor, KringleBlobs.MAX_PAGE_SIZE).await(LIMIT);
      count += page.blobs().stream().filter(blob -> blob.copies() == 3).count();
      cursor = page.next().orElse("");
    } while (!cursor.isEmpty());
    return count;
  }
}
