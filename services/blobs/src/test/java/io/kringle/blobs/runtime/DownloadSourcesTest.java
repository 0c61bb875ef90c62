package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class DownloadSourcesTest extends BlobRing {
  @Test
  void downloadFindsHolderThatTheCatalogDidNotNameAtFirst() {
    start(5, 1);
    BlobId id = put(0, "a");
    // The origin would be named as a source from the start.
    evictCaches();
    run(30);
    List<Integer> before = holders(id);
    nodes(any -> true).forEach(node -> get(at(node).info(id.hex())));
    ring.crash(before.get(0));
    ring.await(() -> holders(id).size() == before.size(), LIMIT);
    // The tracker forgets the download of the new holder.
    run(120);
    int holder = nodes(node -> holders(id).contains(node) && !before.contains(node)).get(0);
    int reader = nodes(node -> ring.isUp(node) && !holders(id).contains(node)).get(0);

    announce(reader, id);
    run(1);

    assertThat(announce(reader, id)).contains(idOf(holder));
  }

  @Test
  void downloadFindsOriginOfUnfinishedPut() {
    start(5, 1);
    areTransfersStalled = true;
    BlobId id = MemoryEngine.manifest("a").id();
    var put = at(0).put(Path.of("a")).toCompletableFuture();
    run(1);
    int reader = nodes(node -> !disk(node).files.containsKey(id)).get(0);
    assertThat(announce(reader, id)).doesNotContain(idOf(0));

    run(5);
    announce(reader, id);
    run(1);

    assertThat(announce(reader, id)).contains(idOf(0));
    assertThat(put).isNotDone();
  }

  private List<String> announce(int node, BlobId id) {
    return get(((LiveBlobs) at(node)).announce(id, false)).stream()
        .map(peer -> peer.id().toString())
        .toList();
  }

  private String idOf(int node) {
    return ring.node(node).members().self().id();
  }
}
