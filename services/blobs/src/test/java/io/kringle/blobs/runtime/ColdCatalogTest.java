package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.replication.service.ServiceHost;
import io.kringle.testing.SimulatedMisses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaders serve shards of the catalog that are on disk, and no read blocks their nodes. */
@Tag("long")
class ColdCatalogTest extends BlobRing {
  @Test
  void aListingAtTheStartOfATermLoadsItsShardsFirst() {
    start(1, 1);
    IntStream.range(0, 20).forEach(i -> put(0, "blob " + i));
    restartUntilATermBegins();
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    assertThat(get(at(0).list("", 100)).blobs()).hasSize(20);
    run(15);

    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }

  @Test
  void aTermWithManyShardsInUseStartsWithoutBlocking() {
    start(1, 1);
    IntStream.range(0, 1_200)
        .mapToObj(i -> at(0).put(Path.of("blob " + i), BlobOptions.DEFAULT))
        .toList()
        .forEach(this::get);
    SimulatedMisses.restartCold(ring);
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    run(12);

    assertThat(risks()).noneMatch(risk -> risk.contains("accounted for"));
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }

  @Test
  void aHealthReportDoesNotWaitForShardsOnDisk() {
    start(1, 1);
    IntStream.range(0, 20).forEach(i -> put(0, "blob " + i));
    restartUntilATermBegins();
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    List<String> risks = risks();

    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
    assertThat(risks).anyMatch(risk -> risk.contains("not yet accounted for"));
  }

  @Test
  void aNameIsLoadedAgainAfterASlowLookupOfItsBlob() {
    start(3, 1);
    SimulatedMisses.restartCold(ring);
    run(30);
    int leader = catalogLeader("a");
    String name =
        IntStream.range(0, 100)
            .mapToObj(i -> "name-" + i)
            .filter(each -> shardLeader(CatalogShards.of(each)) != leader)
            .findFirst()
            .orElseThrow();
    int node = shardLeader(CatalogShards.of(name));
    put(node, "a", BlobOptions.DEFAULT.name(name));
    run(5);
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    // After a crash, the next leader would respond while the name is still cached.
    ring.pause(leader, Duration.ofMillis(1_200));
    CompletionStage<?> info = at(node).info(name);

    assertThat(get(info)).isNotNull();
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }

  private void restartUntilATermBegins() {
    SimulatedMisses.restartCold(ring);
    ServiceHost host = SimulatedMisses.services(ring, 0);
    ring.await(() -> host.collections().term(CatalogShards.ALL.collection(0)).isPresent(), LIMIT);
  }
}
