package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.blobs.messages.Shards;
import io.kringle.testing.SimulatedMisses;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Leaders serve shards of the catalog that are on disk, and no read blocks their nodes. */
class ColdCatalogTest extends BlobRing {
  @Test
  void aListingAtTheStartOfATermLoadsItsShardsFirst() {
    start(1, 1);
    IntStream.range(0, 20).forEach(i -> put(0, "blob " + i));
    SimulatedMisses.restartCold(ring);
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    get(at(0).list("", 100));
    run(15);

    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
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
            .filter(each -> shardLeader(Shards.of(each)) != leader)
            .findFirst()
            .orElseThrow();
    int node = shardLeader(Shards.of(name));
    put(node, "a", BlobOptions.DEFAULT.name(name));
    run(5);
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    ring.crash(leader);
    CompletionStage<?> info = at(node).info(name);

    assertThat(get(info)).isNotNull();
    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }
}
