package io.kringle.blobs.runtime;

import static io.kringle.KringleException.Kind.NO_SPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.runtime.MemoryEngine.Stored;
import io.kringle.blobs.runtime.disk.Purpose;
import io.kringle.node.LayerRestart;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only an explicit deletion deletes a copy at once. */
@Tag("long")
class UnlistedCopiesTest extends BlobRing {

  /** Restarts a node with one more file. */
  private BlobId plant(int node, String content, Purpose mark) {
    Stored file = new Stored(MemoryEngine.manifest(content));
    file.isComplete = true;
    file.marks.add(mark);
    ring.crash(node);
    disk(node).files.put(file.manifest.id(), file);
    ring.restart(node);
    run(10);
    return file.manifest.id();
  }

  @Test
  void unlistedCopiesAreProtectedAndReportedUntilTheyArePutOrDeleted() {
    start(3, 1);
    BlobId durable = plant(1, "a", Purpose.DURABLE);
    BlobId pinned = plant(1, "b", Purpose.PINNED);
    BlobId cached = plant(1, "c", Purpose.CACHE);
    evictCaches();
    run(120);
    assertThat(disk(1).files).containsOnlyKeys(durable, pinned, cached);
    assertThat(actions()).singleElement().asString().contains("does not list: 3");
    assertThat(ring.log(1)).anyMatch(line -> line.contains("blob-unlisted"));

    put(0, "a");
    assertThat(get(at(0).delete(pinned.hex()))).isTrue();
    assertThat(get(at(0).delete(cached.hex()))).isTrue();
    run(2);
    assertThat(disk(1).files).containsOnlyKeys(durable);
    assertThat(actions()).isEmpty();
  }

  @Test
  void aFailedPutOfTheSameContentSparesAnUnlistedCopy() {
    start(3, 2);
    BlobId id = plant(1, "a", Purpose.DURABLE);
    disk(2).isFull = true;

    assertFails(NO_SPACE, at(0).put(Path.of("a")));
    run(60);
    assertThat(nodes(node -> disk(node).has(id))).containsExactly(1);
  }

  @Test
  void aRestartWithinTheProcessForgetsNoCopy() {
    start(3, 2);
    BlobId id = plant(1, "a", Purpose.DURABLE);

    get(LayerRestart.of(ring.node(1)));
    run(10);
    disk(2).isFull = true;
    assertFails(NO_SPACE, at(0).put(Path.of("a")));
    run(30);

    assertThat(holders(id)).containsExactly(1);
    assertThat(actions()).singleElement().asString().contains("does not list: 1");
  }

  @Test
  void aTombstoneSparesTheCopyOfALaterPutThatTheCatalogHasLost() {
    start(3, 3);
    BlobId id = put(0, "a");
    get(at(0).delete(id.hex()));
    run(3);
    assertThat(areAllDisksEmpty()).isTrue();

    plant(1, "a", Purpose.DURABLE);
    run(30);
    assertThat(holders(id)).containsExactly(1);
  }

  @Test
  void aNodeThatMissedADeletionAndANewPutKeepsTheBlob() {
    start(4, 4);
    BlobId id = put(0, "a");
    int down = holders(id).get(0);
    int other = (down + 1) % 4;
    get(at(down).pin(id.hex()));
    ring.crash(down);
    run(10);
    get(at(other).delete(id.hex()));
    put(other, "a");

    ring.restart(down);
    run(30);
    assertThat(disk(down).has(id)).isTrue();
    assertThat(holders(id)).hasSize(3);
  }

  @Test
  void aDurableCopyOnAnyNodeIsAdoptedWhenTheHoldersHaveLostTheirs() {
    start(4, 5);
    BlobId id = put(0, "a", BlobOptions.DEFAULT.copies(2));
    int finder = nodes(node -> !holders(id).contains(node)).get(0);
    nodes(any -> true).forEach(node -> disk(node).files.clear());
    run(15);
    assertThat(problems()).hasSize(1);

    plant(finder, "a", Purpose.DURABLE);
    for (int second = 0; second < 60; second++) {
      evictCaches();
      run(1);
    }
    assertThat(holdersOnceSafe(id, 1)).hasSize(2);
  }
}
