package io.kringle.sim;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Records;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.testing.StackFilter;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Intercepts a simulated node's calls to its environment, storage and replicated collections. Tests
 * plant bugs with a filter, to show that a workload finds them.
 */
@FunctionalInterface
public interface WorldFilter extends StackFilter {
  /** The filter that changes nothing. */
  WorldFilter NONE = (self, world, node) -> world;

  /** Wraps the world of a node. The supplier must not be called before the node is assembled. */
  @Override
  World around(Peer self, World world, Supplier<Inbound> node);

  /** Returns a filter that applies {@code below} to the item collections, and then this filter. */
  default WorldFilter overCollections(BiFunction<World, ItemCollections, ItemCollections> below) {
    WorldFilter above = this;
    return new WorldFilter() {
      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        return above.around(self, world, node);
      }

      @Override
      public ArcStorage around(ArcStorage storage) {
        return above.around(storage);
      }

      @Override
      public ItemCollections around(World world, ItemCollections collections) {
        return above.around(world, below.apply(world, collections));
      }

      @Override
      public Records around(World world, Records records) {
        return above.around(world, records);
      }
    };
  }
}
