package io.kringle.sim.lifecycle;

import io.kringle.caches.messages.CacheMessage;
import io.kringle.caches.protocol.CacheLayout;
import io.kringle.common.Failure;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LocalStorage.Placement;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.sim.ForwardingCollections;
import io.kringle.sim.WorldFilter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Filters that make the correct caches behave as if they had a bug. */
enum PlantedCacheBug {
  /** A leader that removes a cache entry also removes a record of the store. */
  RECORD_IS_EVICTED("the acknowledged record") {
    @Override
    ItemCollections around(ArcStorage storage, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public Optional<Failure> change(Id shard, Change change, Consumer<Boolean> done) {
          if (CollectionKind.of(shard).equals(CacheLayout.KIND) && change.puts().isEmpty()) {
            ArcStorage.Batch batch = storage.batch();
            storage.keys(
                "kept/",
                "",
                key -> {
                  batch.removeRecord(Id.ofKey(key), key);
                  batch.removeKey(key);
                  return false;
                });
            storage.commit(batch, result -> {});
          }
          return super.change(shard, change, done);
        }
      };
    }
  },

  /** The invalidation of a key without a value leaves its lease alone. */
  LOAD_OVERWRITES_INVALIDATION("is stale since an invalidation") {
    @Override
    ItemCollections around(ArcStorage storage, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        protected void pass(Receiver handler, Id shard, Message request, Consumer<Message> answer) {
          if (request instanceof CacheMessage.Invalidate invalidate
              && item(shard, CacheLayout.itemOf(invalidate.key())).isEmpty()) {
            answer.accept(new CacheMessage.Applied(false));
          } else {
            super.pass(handler, shard, request, answer);
          }
        }
      };
    }
  },

  /** A member that knows none of its arcs gives its whole budget to each shard. */
  BUDGET_IS_IGNORED("although its budget is") {
    @Override
    ItemCollections around(ArcStorage storage, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public List<Placement> placements() {
          return List.of();
        }
      };
    }
  },

  /** A leader ignores the renewals of a loader. */
  LEASE_IS_NOT_RENEWED("took over the load") {
    @Override
    ItemCollections around(ArcStorage storage, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        protected void pass(Receiver handler, Id shard, Message request, Consumer<Message> answer) {
          if (request instanceof CacheMessage.Renew) {
            answer.accept(new CacheMessage.Applied(true));
          } else {
            super.pass(handler, shard, request, answer);
          }
        }
      };
    }
  };

  /** A part of the violation that the bug must cause. */
  final String symptom;

  PlantedCacheBug(String symptom) {
    this.symptom = symptom;
  }

  abstract ItemCollections around(ArcStorage storage, ItemCollections collections);

  WorldFilter filter() {
    return new WorldFilter() {
      // The storage of the member that is starting, which gets its collections next.
      private ArcStorage starting;

      @Override
      public World around(Peer self, World world, Supplier<Inbound> node) {
        return world;
      }

      @Override
      public ArcStorage around(ArcStorage storage) {
        starting = storage;
        return storage;
      }

      @Override
      public ItemCollections around(World world, ItemCollections collections) {
        return PlantedCacheBug.this.around(starting, collections);
      }
    };
  }
}
