package io.kringle.blobs.runtime;

import static io.kringle.KringleException.Kind.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.common.Bytes;
import io.kringle.node.NodeStack;
import io.kringle.replication.ItemCollections.Change;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.Simulation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SuspendedCatalogTest extends BlobRing {
  private static final Id CATALOG =
      CatalogShards.ALL.collection(CatalogShards.of(MemoryEngine.manifest("a").id()));

  @Test
  @Tag("integration")
  void aSuspendedCatalogIsNotTakenForAnEmptyOne() {
    Simulation simulation = new Simulation(1, message -> message);
    simulation.onContained(fault -> {});
    ring =
        SimulatedRing.builder()
            .nodes(3)
            .inlineHandlers()
            .beforeJoin(this::install)
            .startIn(simulation);
    run(5);
    BlobId id = put(0, "a");
    int leader = catalogLeader("a");
    Item garbage = new Item(CatalogItem.Entry.PREFIX + "0", Bytes.of(new byte[] {-1}));
    Change change = new Change(List.of(garbage), List.of());
    get(
        ((LiveBlobs) at(leader))
            .calls.read(stack ->
                ((NodeStack) stack)
                    .services()
                    .collections()
                    .change(CATALOG, change, committed -> {})));
    run(1);

    ring.crash(leader);
    run(10);
    ring.restart(leader);
    run(60);

    assertThat(holders(id)).containsExactly(0, 1, 2);
    assertThat(actions()).as("unlisted copies").isEmpty();
    assertThat(risks()).anyMatch(risk -> risk.contains("of their catalog is suspended"));
    assertFails(UNAVAILABLE, at(0).info(id.hex()));
  }
}
