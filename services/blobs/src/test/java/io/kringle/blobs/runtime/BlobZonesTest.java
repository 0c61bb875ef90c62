package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobId;
import io.kringle.testing.SimulatedRing;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class BlobZonesTest extends BlobRing {
  private static final int ZONES = 3;

  private void addNodes(int count) {
    for (int added = 0; added < count; added++) {
      get(ring.joined(ring.add(Map.of("zone", "z" + ring.size() % ZONES))));
    }
    run(10);
  }

  private void assertEachHasACopyInEveryZone(List<BlobId> blobs) {
    assertThat(blobs)
        .allSatisfy(id ->
            assertThat(holders(id)).map(node -> node % ZONES).containsExactlyInAnyOrder(0, 1, 2));
  }

  /** In the larger ring, the catalog's leader must ask for the zones around some blobs. */
  @ParameterizedTest
  @ValueSource(ints = {6, 21})
  void copiesAndTheirReplacementsAreInDifferentZones(int nodes) {
    start(SimulatedRing.builder().nodes(1).seed(1).set("zone", "z0"));
    addNodes(nodes - 1);
    List<BlobId> blobs = IntStream.range(0, 24).mapToObj(each -> put(0, "blob" + each)).toList();
    assertEachHasACopyInEveryZone(blobs);

    // Copies do not move to nearer nodes, so a replacement must consider the zones of the others.
    addNodes(ZONES);
    ring.crash(holders(blobs.get(0)).get(0));
    ring.await(() -> blobs.stream().allMatch(id -> holders(id).size() == ZONES), LIMIT);
    assertEachHasACopyInEveryZone(blobs);
  }
}
