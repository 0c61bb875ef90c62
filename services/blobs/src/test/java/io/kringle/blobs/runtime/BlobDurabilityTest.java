package io.kringle.blobs.runtime;

import static io.kringle.KringleException.Kind.TIMEOUT;
import static io.kringle.KringleException.Kind.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleFuture;
import io.kringle.blobs.messages.BlobId;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("long")
class BlobDurabilityTest extends BlobRing {
  private static final BlobOptions ONE_COPY = BlobOptions.DEFAULT.copies(1);

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(2, 40));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void copiesSurviveCrashesLeavesAndLeaderChanges(long seed) {
    start(6, seed);
    SplittableRandom random = new SplittableRandom(seed);
    Map<BlobId, Integer> wanted = new LinkedHashMap<>();
    for (int copies : List.of(2, 2, 3, 3)) {
      wanted.put(put(copies, "blob" + wanted.size(), BlobOptions.DEFAULT.copies(copies)), copies);
    }
    BooleanSupplier isRestored =
        () -> wanted.keySet().stream().allMatch(id -> holders(id).size() == wanted.get(id));
    for (int round = 0; round < 4; round++) {
      List<Integer> up = nodes(ring::isUp);
      int victim =
          random.nextBoolean() ? catalogLeader("blob" + round) : up.get(random.nextInt(up.size()));
      int fault = (int) (seed + round) % 4;
      List<Integer> lost = fault < 2 ? List.of(victim) : List.of();
      switch (fault) {
        case 0 -> ring.crash(victim);
        case 1 -> {
          ring.crashAndLoseDisk(victim);
          disk(victim).files.clear();
          ring.restart(victim);
        }
        case 2 -> ring.partition(List.of(victim), up.stream().filter(n -> n != victim).toList());
        default -> {
          get(ring.leave(victim));
          wanted.forEach(
              (id, copies) -> assertThat(holders(id)).hasSizeGreaterThanOrEqualTo(copies));
        }
      }
      for (int second = 0; second < 100; second++) {
        evictCaches();
        run(1);
        wanted.forEach((id, copies) ->
            assertThat(holders(id)).hasSizeGreaterThanOrEqualTo(copies - lost.size()));
      }
      ring.heal();
      if (fault == 0) {
        ring.await(isRestored, LIMIT);
        ring.restart(victim);
      } else if (fault == 3) {
        ring.add();
      }
      run(40);
      ring.await(isRestored, LIMIT);
    }
    run(5);
    assertThat(isSafe()).isTrue();
    wanted.keySet().forEach(id -> get(at(nodes(ring::isUp).get(0)).delete(id.hex())));
    ring.await(() -> nodes(n -> ring.isUp(n) && !disk(n).files.isEmpty()).isEmpty(), LIMIT);
  }

  @Test
  void theOnlyCopyIsAwaitedHoweverLongItsHolderIsDown() {
    start(4, 5);
    BlobId id = put(0, "a", ONE_COPY);
    int holder = holders(id).get(0);
    int other = (holder + 1) % 4;
    evictCaches();
    ring.crash(holder);

    assertFails(UNAVAILABLE, at(other).get(id.hex(), Path.of("target")));
    run(120);
    assertThat(problems())
        .singleElement()
        .asString()
        .contains("without a reachable copy", id.hex());
    ring.restart(holder);
    run(30);
    assertThat(holders(id)).containsExactly(holder);
    assertThat(problems()).isEmpty();
  }

  @Test
  void aPutHealsABlobWhoseCopiesAreLost() {
    start(4, 6);
    BlobId id = put(0, "a", BlobOptions.DEFAULT.name("model"));
    nodes(any -> true).forEach(node -> disk(node).files.clear());
    run(60);
    assertThat(problems()).singleElement().asString().contains("without a reachable copy");

    assertThat(get(at(1).put(Path.of("a"))).names()).containsExactly("model");
    assertThat(holders(id)).hasSizeGreaterThanOrEqualTo(3);
    run(30);
    assertThat(problems()).isEmpty();
  }

  @Test
  void corruptCopyIsFetchedAgain() {
    start(3, 7);
    BlobId id = put(0, "a");
    disk(1).files.get(id).isComplete = false;

    ring.await(() -> disk(1).hasDurable(id), Duration.ofSeconds(20));
  }

  @Test
  void aNodeStaysWhileNoOtherCanTakeItsCopy() {
    start(5, 8);
    BlobId id = put(0, "a", ONE_COPY);
    int holder = holders(id).get(0);
    evictCaches();
    nodes(any -> true).forEach(node -> disk(node).isFull = true);

    assertFails(TIMEOUT, ring.node(holder).leave(false, Duration.ofSeconds(20)));
    assertThat(holders(id)).containsExactly(holder);
    nodes(any -> true).forEach(node -> disk(node).isFull = false);
    get(ring.leave(holder));
    assertThat(holders(id)).hasSize(1);
  }

  @Test
  void aPutOutlastsTheCrashOfTheCatalogsLeader() {
    start(5, 9);
    int leader = catalogLeader("a");
    KringleFuture<BlobInfo> put = at((leader + 1) % 5).put(Path.of("a"));
    run(1);
    ring.crash(leader);

    assertThat(holders(new BlobId(get(put).id()))).hasSizeGreaterThanOrEqualTo(3);
  }

  @Test
  void theCopiesOfALargeRingAreNotConfinedToTheLeadersNeighbours() {
    start(SimulatedRing.builder().nodes(12).seed(10).set("ring.leaf-set-size", 6));

    assertThat(
            IntStream.range(0, 16)
                .boxed()
                .flatMap(i -> holders(put(0, "b" + i)).stream())
                .distinct())
        .hasSizeGreaterThan(7);
  }
}
