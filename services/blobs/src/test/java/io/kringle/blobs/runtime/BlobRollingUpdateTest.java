package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.KringleFuture;
import io.kringle.blobs.messages.BlobId;
import io.kringle.testing.SimulatedRing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes stop and never return, and the operator waits only for readiness. */
@Tag("long")
class BlobRollingUpdateTest extends BlobRing {

  private List<BlobId> startWithBlobs(int nodes, String onStop, long seed) {
    start(SimulatedRing.builder().nodes(nodes).seed(seed).set("on-stop", onStop));
    return IntStream.rangeClosed(1, 3)
        .mapToObj(copies -> put(0, "blob" + copies, BlobOptions.DEFAULT.copies(copies)))
        .toList();
  }

  private void addAndAwaitReadiness() {
    int added = ring.add();
    get(ring.joined(added));
    awaitReadiness(added);
  }

  private void awaitReadiness(int added) {
    for (int tick = 0; !get(ring.node(added).health()).isReady(); tick++) {
      assertThat(tick).isLessThan(600);
      ring.run(Duration.ofMillis(100));
    }
  }

  @ParameterizedTest
  @CsvSource({"keep-place, true", "keep-place, false", "leave, true", "leave, false"})
  void replacingEveryNodeLosesNoBlob(String onStop, boolean hasExtraNode) {
    List<BlobId> blobs = startWithBlobs(3, onStop, 1);
    for (int old = 0; old < 6; old++) {
      if (hasExtraNode) {
        addAndAwaitReadiness();
      }
      get(ring.stop(old));
      evictCaches();
      for (int copies = 1; copies <= blobs.size(); copies++) {
        assertThat(holders(blobs.get(copies - 1))).hasSizeGreaterThan(copies / 2);
      }
      if (!hasExtraNode) {
        addAndAwaitReadiness();
      }
    }
  }

  /** Copying takes 2 s for every four blobs, which is far longer than a stop may take. */
  @ParameterizedTest
  @CsvSource({"keep-place, true", "keep-place, false", "leave, true", "leave, false"})
  void readinessWaitsForTheCopiesThatAStopHasNoTimeToMake(String onStop, boolean hasExtraNode) {
    start(SimulatedRing.builder().nodes(3).seed(5).set("on-stop", onStop));
    List<BlobId> blobs = putAll(32);
    for (int old = 0; old < 3; old++) {
      if (hasExtraNode) {
        addAndAwaitReadiness();
      }
      assertThat(blobs).allSatisfy(id -> assertThat(holders(id)).hasSizeGreaterThanOrEqualTo(3));
      ring.get(ring.stop(old), Duration.ofSeconds(6));
      evictCaches();
      if (!hasExtraNode) {
        addAndAwaitReadiness();
      }
    }
    assertThat(blobs).allSatisfy(id -> assertThat(holders(id)).hasSizeGreaterThanOrEqualTo(2));
  }

  @Test
  void aStopThatLeavesDoesNotWaitBeyondItsTimeoutForTheDeletionOfFiles() {
    start(SimulatedRing.builder().nodes(4).seed(1).set("on-stop", "leave"));
    int holder = holders(put(0, "a")).get(0);
    disk(holder).isSlowToErase = true;
    Duration before = ring.now();

    get(ring.stop(holder));

    assertThat(ring.now().minus(before)).isLessThan(Duration.ofSeconds(15));
  }

  @Test
  void aNewcomerWhoseDownloadsTimeOutIsReadyOnlyWhenItHasTheCopies() {
    start(3, 7);
    List<BlobId> blobs = putAll(4);
    get(ring.stop(0));
    areTransfersStalled = true;
    int added = ring.add();
    get(ring.joined(added));
    for (int second = 0; second < 120; second++) {
      assertThat(get(ring.node(added).health()).isReady()).as("after %d s", second).isFalse();
      run(1);
    }

    areTransfersStalled = false;
    awaitReadiness(added);
    assertThat(blobs).allSatisfy(id -> assertThat(holders(id)).containsExactly(1, 2, added));
  }

  @Test
  void aNewcomerWaitsForASourceThatOnlySeemsDead() {
    start(5, 8);
    for (int number = 0; number < 20; number++) {
      put(0, "blob" + number, BlobOptions.DEFAULT.copies(1));
    }
    run(30);
    evictCaches();
    assertThat(disk(1).files).isNotEmpty();
    ring.pause(1, Duration.ofSeconds(50));
    run(10);
    int added = ring.add();
    get(ring.joined(added));
    run(25);

    assertThat(get(ring.node(added).health()).isReady()).isFalse();
    awaitReadiness(added);
  }

  private List<BlobId> putAll(int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> at(0).put(Path.of("blob" + number)))
        .toList()
        .stream()
        .map(put -> new BlobId(get(put).id()))
        .toList();
  }

  @Test
  void aLeavingNodeHandsOverItsRecordsWithoutWaitingForItsBlobs() {
    start(3, 6);
    List<BlobId> blobs = putAll(32);
    addAndAwaitReadiness();
    KringleFuture<Void> left = ring.node(0).leave(false, LIMIT);
    run(10);

    assertThat(this.<Boolean>inStep(0, stack -> stack.records().arcs().isEmpty())).isTrue();
    assertThat(left.toCompletableFuture()).isNotDone();
    get(left);
    assertThat(blobs).allSatisfy(id -> assertThat(holders(id)).containsExactly(1, 2, 3));
  }

  @ParameterizedTest
  @CsvSource({"keep-place, 3", "keep-place, 6", "leave, 3", "leave, 6"})
  void aWholeRingStopsQuickly(String onStop, int nodes) {
    startWithBlobs(nodes, onStop, 2);

    List<KringleFuture<Void>> stops = nodes(ring::isUp).stream().map(ring::stop).toList();
    stops.forEach(stop -> ring.get(stop, Duration.ofSeconds(6)));
    assertThat(nodes(ring::isUp)).isEmpty();
  }

  @Test
  void aRestartMovesNoBlobThatKeepsItsMajority() {
    start(5, 3);
    BlobId id = put(0, "a");
    List<Integer> before = holders(id);
    for (int node : before) {
      get(ring.stop(node));
      run(5);
      ring.restart(node);
      get(ring.joined(node));
      assertThat(holdersOnceSafe(id, 5)).isEqualTo(before);
      run(10);
    }
  }

  @Test
  void aNodeThatLeavesWhenItStopsDeletesItsBlobs() {
    startWithBlobs(4, "leave", 4);

    get(ring.stop(0));
    assertThat(disk(0).files).isEmpty();
  }
}
