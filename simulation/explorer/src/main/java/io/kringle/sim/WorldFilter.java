package io.kringle.sim;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * What stands between a node and its world, or its storage. Nothing does, but tests plant faults
 * here, to see whether an exploration finds them.
 */
@FunctionalInterface
public interface WorldFilter {
  /** The world as it is. */
  WorldFilter NONE = (self, world, node) -> world;

  /**
   * The world that a node is given.
   *
   * @param self the node
   * @param world the one it would have
   * @param node the node, not to be asked for before it is assembled
   */
  World around(Peer self, World world, Supplier<Inbound> node);

  /** The storage that a node is given, of the one it would have. */
  default ArcStorage around(ArcStorage storage) {
    return storage;
  }

  /** The item collections that the services of a node are given, of those that they would have. */
  default ItemCollections around(World world, ItemCollections collections) {
    return collections;
  }

  /** The same, with something else between it and the item collections. */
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
    };
  }
}
