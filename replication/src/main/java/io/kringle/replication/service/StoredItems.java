package io.kringle.replication.service;

import io.kringle.replication.messages.stored.Receipt;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * Reads a replicated service's committed items at the leader, even if the service has failed,
 * without decoding them in advance.
 */
public record StoredItems(ServiceHost host, Id id) {

  public Optional<EncodedItem> get(String key) {
    return host.collections.item(id, key).map(value -> new EncodedItem(key, value, host.codec()));
  }

  /**
   * Returns items in the UTF-8 order of their keys; none at the end.
   *
   * @param after the exclusive lower bound of the keys
   * @param maxBytes limits the size of items and keys; the first item may exceed it
   */
  public List<EncodedItem> page(String after, int maxBytes) {
    return host.collections.items(id, after, maxBytes).stream()
        .takeWhile(item -> !item.key().startsWith(Receipt.KEY_PREFIX))
        .map(item -> new EncodedItem(item.key(), item.value(), host.codec()))
        .toList();
  }
}
