package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleFuture;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.runtime.MemoryEngine.Stored;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy tells by itself whether a put can have succeeded with it. */
@Tag("long")
class FailedPutsTest extends BlobRing {
  private static final BlobId ID = MemoryEngine.manifest("a").id();

  @ParameterizedTest
  @ValueSource(strings = {"origin", "origin leader", "origin holder", "origin leader holder"})
  void completeCopiesOfAnAbandonedPutGoWhicheverNodesCrash(String victims) {
    start(3, 1);
    int leader = catalogLeader("a");
    int origin = (leader + 1) % 3;
    int holder = (leader + 2) % 3;
    var _ = at(origin).put(Path.of("a"));
    ring.await(() -> disk(holder).hasDurable(ID), LIMIT);

    List<Integer> crashed =
        nodes(node ->
            victims.contains(node == origin ? "origin" : node == leader ? "leader" : "holder"));
    crashed.forEach(ring::crash);
    run(30);
    crashed.forEach(ring::restart);
    run(60);

    assertThat(get(at(0).list("", 1)).blobs()).isEmpty();
    assertThat(areAllDisksEmpty()).isTrue();
    assertThat(actions()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMajorityOfCopiesOutlastsACatalogThatIsLostAsThePutSucceeds(boolean isFromClient) {
    start(3, 2);
    int origin = isFromClient ? ring.addClient() : 0;
    get(ring.joined(origin));
    KringleFuture<BlobInfo> put = at(origin).put(Path.of("a"), BlobOptions.DEFAULT);
    assertThat(get(put).copies()).isEqualTo(3);
    List<Stored> files = holders(ID).stream().map(node -> disk(node).files.get(ID)).toList();
    destroy();

    start(3, 3);
    for (int node = 0; node < 3; node++) {
      disk(node).files.put(ID, files.get(node));
    }
    run(120);

    assertThat(holders(ID)).hasSizeGreaterThanOrEqualTo(2);
    assertThat(actions()).isNotEmpty();
  }
}
