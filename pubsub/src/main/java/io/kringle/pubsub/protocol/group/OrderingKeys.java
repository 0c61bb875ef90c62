package io.kringle.pubsub.protocol.group;

import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.pubsub.protocol.support.MessageKeys;
import io.kringle.ring.Id;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Hashes the ordering keys of a topic's stored messages. A group knows a key only by its hash; two
 * keys with the same hash would merely wait for each other.
 */
record OrderingKeys(MessageKeys keys, String topic) {
  static final long NONE = 0;

  /** Returns empty for a large message whose key must be {@linkplain #read read}. */
  OptionalLong of(Bytes stored) {
    Optional<String> key = keys.find(topic, stored);
    return key.isPresent() ? OptionalLong.of(hash(key.get())) : OptionalLong.empty();
  }

  Async<Long> read(Bytes stored) {
    return keys.read(topic, stored).map(key -> hash(key.orElse("")));
  }

  private static long hash(String key) {
    return key.isEmpty() ? NONE : Id.ofKey(key).middle() | 1;
  }
}
