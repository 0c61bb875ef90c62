package io.kringle.replication.service;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One serialized key-value item of a replicated service's state. */
public record EncodedItem(String key, Bytes value, Codec codec) {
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

  static <T> T cast(Class<T> type, String key, Message item) {
    if (!type.isInstance(item)) {
      throw new IllegalStateException(unreadable(key, "it is no " + type.getSimpleName()));
    }
    return type.cast(item);
  }

  private static String unreadable(String key, @Nullable String reason) {
    return "the stored item " + Names.abbreviate(key) + " cannot be read: " + reason;
  }
}
