package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobPage;
import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.ring.Codec;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Simulation;
import io.kringle.testkit.TestSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cost of blobs, in messages and bytes, does not grow with their number. */
@Tag("long")
class BlobScaleTest extends BlobRing {
  private final Codec codec = new KryoCodec(Schemas.all());
  private long messages;
  private long bytes;
  private int stored;

  private record Cost(long messages, long bytes) {}

  private void startCounting(int nodes) {
    Simulation simulation =
        new Simulation(
            1,
            message -> {
              messages++;
              bytes += codec.encode(message).length;
              return message;
            });
    ring =
        SimulatedRing.builder()
            .nodes(nodes)
            .inlineHandlers()
            .beforeJoin(this::install)
            .startIn(simulation);
    run(30);
  }

  private void store(int count) {
    for (int done = 0; done < count; done += 100) {
      IntStream.range(0, Math.min(100, count - done))
          .mapToObj(each -> at(0).put(Path.of("blob" + stored++)))
          .toList()
          .forEach(this::get);
    }
    run(30);
  }

  private Cost cost(Runnable action) {
    messages = 0;
    bytes = 0;
    action.run();
    return new Cost(messages, bytes);
  }

  private Cost costOfPuts() {
    return cost(() -> IntStream.range(0, 5).forEach(each -> put(0, "blob" + stored++)));
  }

  @Test
  void aPutAndAnIdleRingCostNoMoreAmongManyBlobs() {
    startCounting(3);
    store(50);
    Cost idleWithFew = cost(() -> run(60));
    Cost putAmongFew = costOfPuts();

    store(TestSize.of(500, 12_000));

    Cost idle = cost(() -> run(60));
    Cost put = costOfPuts();
    assertThat(idle.messages()).isLessThan(idleWithFew.messages() * 5 / 4);
    assertThat(idle.bytes()).isLessThan(idleWithFew.bytes() * 5 / 4);
    assertThat(put.bytes()).isLessThan(putAmongFew.bytes() * 3 / 2);
    assertThat(isSafe()).isTrue();
  }

  @Test
  void pagesCrossShardsAndArcs() {
    start(5, 2);
    store(60);
    List<String> listed = new ArrayList<>();

    for (Optional<String> next = Optional.of(""); next.isPresent(); ) {
      BlobPage page = get(at(1).list(next.get(), 6));
      assertThat(page.blobs()).hasSize(6);
      page.blobs().forEach(blob -> listed.add(blob.id()));
      next = page.next();
    }

    assertThat(listed).hasSize(60).isSorted().doesNotHaveDuplicates();
    assertThat(IntStream.range(0, 60).map(each -> catalogLeader("blob" + each)).distinct())
        .hasSizeGreaterThan(2);
  }

  @Test
  void aWipedHolderIsUnsafeAlthoughItsShardsAreFarAway() {
    start(SimulatedRing.builder().nodes(3).seed(3).set("ring.leaf-set-size", 6));
    store(20);
    IntStream.range(0, 9).forEach(each -> get(ring.joined(ring.add())));
    run(60);
    assertThat(isSafe()).isTrue();

    ring.crash(0);
    disk(0).files.clear();
    ring.restart(0);
    get(ring.joined(0));

    holdersOnceSafe(MemoryEngine.manifest("blob0").id(), 60);
    assertThat(IntStream.range(0, 20).mapToObj(each -> MemoryEngine.manifest("blob" + each).id()))
        .allMatch(id -> holders(id).size() >= 3);
  }
}
