package io.kringle.sim;

import io.kringle.replication.ItemCollections;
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

  /** Returns a filter that wraps only the item collections. */
  static WorldFilter ofCollections(BiFunction<World, ItemCollections, ItemCollections> wrap) {
    return new WorldFilter() {
      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        return world;
      }

      @Override
      public ItemCollections around(World world, ItemCollections collections) {
        return wrap.apply(world, collections);
      }
    };
  }
}
