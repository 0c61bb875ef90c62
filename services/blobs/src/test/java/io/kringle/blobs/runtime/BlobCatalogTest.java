package io.kringle.blobs.runtime;

import static io.kringle.KringleException.Kind.INVALID;
import static io.kringle.KringleException.Kind.NOT_FOUND;
import static io.kringle.KringleException.Kind.NO_SPACE;
import static io.kringle.KringleException.Kind.REFUSED;
import static io.kringle.KringleException.Kind.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.BlobPage;
import io.kringle.BlobStatus;
import io.kringle.KringleFuture;
import io.kringle.blobs.messages.BlobId;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.TestSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BlobCatalogTest extends BlobRing {
  private static final Path TARGET = Path.of("target");

  @Test
  void aLoneNodeStoresOneCopyAndLaterNodesGetTheOthers() {
    start(1, 1);
    BlobId id = put(0, "a");
    assertThat(holders(id)).containsExactly(0);
    assertThat(actions()).isEmpty();
    assertThat(warnings()).isEmpty();

    ring.add();
    ring.add();
    ring.await(() -> holders(id).size() == 3, LIMIT);
  }

  @Test
  void putSkipsFullNodeAndLeavesNothingIfSpaceRunsOut() {
    start(4, 2);
    disk(1).isFull = true;
    for (String content : List.of("a", "b", "c")) {
      assertThat(holders(put(0, content))).containsExactly(0, 2, 3);
    }

    assertFails(NO_SPACE, at(0).put(Path.of("d"), BlobOptions.DEFAULT.copies(4)));
    run(5);
    BlobId failed = MemoryEngine.manifest("d").id();
    assertThat(nodes(node -> disk(node).files.containsKey(failed))).isEmpty();
    assertFails(NOT_FOUND, at(2).info(failed.hex()));
  }

  @Test
  void aPutWhoseOriginDiesIsNeverVisibleAndLeavesNothing() {
    start(5, 3);
    int origin = (catalogLeader("a") + 1) % 5;
    var _ = at(origin).put(Path.of("a"));
    run(1);
    ring.crash(origin);
    assertThat(nodes(node -> !disk(node).files.isEmpty())).hasSizeGreaterThan(1);
    assertThat(get(at((origin + 1) % 5).list("", 10)).blobs()).isEmpty();

    ring.restart(origin);
    ring.await(this::areAllDisksEmpty, LIMIT);
  }

  @Test
  void aPutThatLosesAllHoldersLeavesNothingAndDelaysNoLeave() {
    start(4, 10);
    int client = ring.addClient();
    get(ring.joined(client));

    KringleFuture<BlobInfo> put = at(client).put(Path.of("a"), BlobOptions.DEFAULT.copies(1));
    ring.run(Duration.ofMillis(1));
    // No member can download the content now.
    disk(client).files.clear();
    assertFails(UNAVAILABLE, put);
    assertThat(areAllDisksEmpty()).isFalse();

    get(ring.leave(nodes(node -> !disk(node).files.isEmpty()).get(0)));
    ring.await(this::areAllDisksEmpty, LIMIT);
  }

  @Test
  void namesMoveByCompareAndSetAndEndWithTheirBlob() {
    start(3, 4);
    BlobOptions named = BlobOptions.DEFAULT.name("model");
    String first = put(0, "a", named).hex();
    String second = put(1, "b", named.expectedId(first)).hex();
    assertThat(get(at(2).resolve("model"))).contains(second);
    assertThat(get(at(2).info(first)).names()).isEmpty();

    assertFails(REFUSED, at(2).put(Path.of("c"), named.expectedId(first)));
    assertThat(get(at(0).compareAndSetName("model", Optional.empty(), Optional.of(first))))
        .isFalse();
    assertThat(get(at(0).compareAndSetName("model", Optional.of(second), Optional.of(first))))
        .isTrue();
    assertFails(
        NOT_FOUND, at(0).compareAndSetName("x", Optional.empty(), Optional.of("0".repeat(64))));
    assertFails(INVALID, at(0).compareAndSetName(first, Optional.empty(), Optional.of(first)));

    assertThat(get(at(1).delete("model"))).isTrue();
    assertThat(get(at(1).delete(first))).isFalse();
    assertThat(get(at(2).resolve("model"))).isEmpty();
    assertThat(get(at(2).list("", 10)).blobs()).extracting(BlobInfo::id).containsExactly(second);
  }

  @Test
  void aNameThatMovesDuringAPutRefusesThePut() {
    start(3, 5);
    BlobOptions named = BlobOptions.DEFAULT.name("model");
    String first = put(0, "a", named).hex();
    KringleFuture<BlobInfo> slow = at(1).put(Path.of("b"), named.expectedId(first));
    run(1);
    get(at(2).compareAndSetName("model", Optional.of(first), Optional.empty()));

    assertFails(REFUSED, slow);
    get(at(0).delete(first));
    ring.await(this::areAllDisksEmpty, LIMIT);
  }

  @Test
  void pagesListEveryBlobOnce() {
    start(1, 6);
    List<String> ids =
        Stream.of("a", "b", "c", "d").map(text -> put(0, text).hex()).sorted().toList();

    BlobPage first = get(at(0).list("", 2));
    BlobPage second = get(at(0).list(first.next().orElseThrow(), 2));
    assertThat(Stream.of(first, second).flatMap(page -> page.blobs().stream()).map(BlobInfo::id))
        .isEqualTo(ids);
    assertThat(second.next()).isEmpty();
    assertFails(INVALID, at(0).list("nonsense", 2));
    assertFails(INVALID, at(0).list("", 0));
  }

  @Test
  void deletionFreesCachesPinsAndNodesThatWereDown() {
    start(6, 7);
    BlobId id = put(0, "a");
    List<Integer> others = nodes(node -> !holders(id).contains(node));
    get(at(others.get(0)).pin(id.hex()));
    get(at(others.get(1)).get(id.hex(), TARGET));
    int down = holders(id).get(0);
    ring.crash(down);

    assertThat(get(at(others.get(2)).delete(id.hex()))).isTrue();
    assertFails(NOT_FOUND, at(others.get(1)).get(id.hex(), TARGET));
    run(15);
    assertThat(nodes(node -> !disk(node).files.isEmpty())).containsExactly(down);
    ring.restart(down);
    ring.await(this::areAllDisksEmpty, LIMIT);
  }

  @Test
  void aPutThatRacesWithADeletionEndsWithAllCopiesOrNone() {
    start(5, 8);
    for (int delay = 0; delay < 40; delay += TestSize.of(4, 1)) {
      BlobId id = put(0, "a");
      KringleFuture<BlobInfo> put = at(1).put(Path.of("a"));
      ring.run(Duration.ofMillis((long) delay * delay / 4));
      assertThat(get(at(2).delete(id.hex()))).isTrue();
      get(put);
      run(12);
      boolean exists = !get(at(3).list("", 1)).blobs().isEmpty();
      assertThat(exists ? holders(id).size() == 3 : areAllDisksEmpty())
          .as("delay %d", delay)
          .isTrue();
    }
  }

  @Test
  void distributionReportsEachNodeAndStatListsHoldersFirst() {
    start(4, 9);
    BlobId id = put(0, "a", BlobOptions.DEFAULT.copies(1));
    int tagged = ring.add(Map.of("tags", List.of("gpu")));
    int full = ring.add();
    run(10);
    disk(full).isFull = true;

    assertThat(get(at(1).distribute(id.hex(), "gpu")))
        .singleElement()
        .matches(
            each -> each.node().id().equals(ring.node(tagged).id()) && each.failure().isEmpty());
    assertThat(get(at(1).distribute(id.hex())))
        .hasSize(6)
        .filteredOn(each -> each.failure().isPresent())
        .singleElement()
        .matches(each -> each.failure().orElseThrow().startsWith("NO_SPACE"));
    assertThat(nodes(node -> !disk(node).has(id))).containsExactly(full);
    List<BlobStatus.Copy> copies = get(at(0).stat(id.hex())).nodes();
    assertThat(copies)
        .extracting(BlobStatus.Copy::durable)
        .containsExactly(true, false, false, false, false);
  }

  @Test
  void aSimulatedRingExplainsThatItHasNoBlobs() {
    ring = SimulatedRing.builder().nodes(1).start();

    assertThatThrownBy(() -> get(at(0).info("a")))
        .hasMessageContaining("a simulated ring does not support blobs");
  }
}
