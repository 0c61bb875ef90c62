package io.kringle.workloads.leases;

import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseItem;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.replication.ItemCollections;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.World;
import io.kringle.sim.ForwardingCollections;
import io.kringle.sim.WorldFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Item collections that make the correct lease protocol behave as if it had a bug. */
enum PlantedLeaseBug {

  /** A new leader takes every holder to have been silent all along, and restarts no ttl. */
  NEW_LEADER_GRANTS_AT_ONCE("has two holders") {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public List<Item> items(Id collection, String after, int maxBytes) {
          List<Item> page = super.items(collection, after, maxBytes);
          List<Item> items = new ArrayList<>();
          for (Item item : page) {
            if (codec.decode(item.value().array()) instanceof LeaseItem.StoredLease lease) {
              LeaseItem silence = new LeaseItem.Silence(lease.request().id(), 0, 0);
              items.add(new Item(silence.key(), Bytes.of(codec.encode(silence))));
            }
          }
          items.addAll(page);
          return items;
        }
      };
    }
  },

  /**
   * The holder counts from the reply. A reply also answers the newest renewal of the same leases,
   * which was sent before the reply arrived, but may never have reached a leader.
   */
  HOLDER_COUNTS_FROM_THE_REPLY("has two holders") {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        private final Map<Message, Consumer<Result<Message>>> newest = new HashMap<>();

        @Override
        public void request(
            Id collection,
            Message request,
            RequestOptions options,
            Consumer<Result<Message>> done) {
          if (request instanceof LeaseMessage.Renew) {
            newest.put(request, done);
          }
          super.request(
              collection,
              request,
              options,
              result -> {
                done.accept(result);
                Consumer<Result<Message>> later = newest.getOrDefault(request, done);
                if (result.isOk() && !later.equals(done)) {
                  later.accept(result);
                }
              });
        }
      };
    }
  },

  /** Every new leader restarts the ttl of dead holders. */
  SILENCE_IS_FORGOTTEN("was still not granted") {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return rewriting(
          codec,
          collections,
          item ->
              item instanceof LeaseItem.Silence silence
                  ? new LeaseItem.Silence(silence.subject(), Long.MAX_VALUE / 2, silence.term())
                  : item);
    }
  },

  /** A new leader of a shard without leases starts to count from zero. */
  COUNTER_IS_FORGOTTEN("does not rise") {
    @Override
    ItemCollections around(Codec codec, World world, ItemCollections collections) {
      return new ForwardingCollections(collections) {
        @Override
        public List<Item> items(Id collection, String after, int maxBytes) {
          List<Item> all = super.items(collection, "", Integer.MAX_VALUE);
          boolean hasLeases =
              all.stream()
                  .anyMatch(
                      item -> codec.decode(item.value().array()) instanceof LeaseItem.StoredLease);
          String counter = LeaseItem.TokenCounter.INITIAL.key();
          return super.items(collection, after, maxBytes).stream()
              .filter(item -> hasLeases || !item.key().equals(counter))
              .toList();
        }
      };
    }
  };

  /** A part of the violation that the bug must cause. */
  final String symptom;

  PlantedLeaseBug(String symptom) {
    this.symptom = symptom;
  }

  abstract ItemCollections around(Codec codec, World world, ItemCollections collections);

  WorldFilter filter(Codec codec) {
    return WorldFilter.ofCollections((world, below) -> around(codec, world, below));
  }

  private static ItemCollections rewriting(
      Codec codec, ItemCollections collections, UnaryOperator<Message> rewrite) {
    return new ForwardingCollections(collections) {
      @Override
      public List<Item> items(Id collection, String after, int maxBytes) {
        return super.items(collection, after, maxBytes).stream()
            .map(item ->
                new Item(
                    item.key(),
                    Bytes.of(codec.encode(rewrite.apply(codec.decode(item.value().array()))))))
            .toList();
      }
    };
  }
}
