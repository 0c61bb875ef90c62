package io.kringle.replication.service;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
      return Optional.of(decode())
          .filter(item -> !(item instanceof UnknownMessage))
          .map(item -> cast(type, key, item));
    }

    /** Decodes the item; empty if it is unreadable or has another type. */
    public <T extends Message> Optional<T> salvage(Class<T> type) {
      try {
        return Optional.of(codec.decode(value.array())).filter(type::isInstance).map(type::cast);
      } catch (MalformedMessageException unreadable) {
        return Optional.empty();
      }
    }

    Message decode() {
      try {
        return codec.decode(value.array());
      } catch (MalformedMessageException malformed) {
        throw new IllegalStateException(unreadable(key, malformed.getMessage()), malformed);
      }
    }
  }

  static <T> T cast(Class<T> type, String key, Message item) {
    if (!type.isInstance(item)) {
      throw new IllegalStateException(unreadable(key, "it is no " + type.getSimpleName()));
    }
    return type.cast(item);
  }

  private static String unreadable(String key, @Nullable String reason) {
    return "the stored item " + Names.abbreviate(key) + " cannot be read: " + reason;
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
