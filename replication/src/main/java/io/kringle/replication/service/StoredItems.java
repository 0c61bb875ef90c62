package io.kringle.replication.service;

import io.kringle.common.Bytes;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;

/**
 * Reads the committed items of a collection that this node leads, even a suspended one, without
 * decoding them in advance.
 */
public final class StoredItems {
  private final ServiceHost host;
  private final Id id;

  StoredItems(ServiceHost host, Id id) {
    this.host = host;
    this.id = id;
  }

  /** An encoded item. */
  public record Encoded(String key, Bytes value, Codec codec) {
    /**
     * Decodes the item; empty if its type is from a newer release.
     *
     * @throws IllegalStateException if the item is unreadable or has another known type
     */
    public <T extends Message> Optional<T> read(Class<T> type) {
      return CollectionView.read(codec, type, new ItemCollections.Item(key, value));
    }

    /** Decodes the item; empty if it is unreadable or has another type. */
    public <T extends Message> Optional<T> salvage(Class<T> type) {
      return CollectionView.salvage(codec, type, value);
    }
  }

  /** Returns the id of the collection. */
  public Id id() {
    return id;
  }

  public Optional<Encoded> get(String key) {
    return host.collections.item(id, key).map(value -> new Encoded(key, value, host.codec()));
  }

  /**
   * Returns items in the UTF-8 order of their keys; none at the end.
   *
   * @param after the exclusive lower bound of the keys
   * @param maxBytes limits the size of items and keys; the first item may exceed it
   */
  public List<Encoded> page(String after, int maxBytes) {
    return host.collections.items(id, after, maxBytes).stream()
        .takeWhile(item -> !item.key().startsWith(Receipt.KEY_PREFIX))
        .map(item -> new Encoded(item.key(), item.value(), host.codec()))
        .toList();
  }
}
