package io.kringle.pubsub.protocol.support;

import io.kringle.common.Async;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the ordering keys of stored messages; "" stands for none. That of a large message lies in
 * its first chunk, which all the consumers of a node read once.
 */
public final class MessageKeys {
  private static final int MAX_CACHED = 256;

  private final MessageChunks chunks;
  private final BoundedMap<Large, String> cached = BoundedMap.lru(MAX_CACHED);
  private final Map<Large, List<Consumer<Result<Optional<String>>>>> readers = new HashMap<>();

  private record Large(String topic, ChunkManifest manifest) {}

  public MessageKeys(MessageChunks chunks) {
    this.chunks = chunks;
  }

  /** Returns empty if the key must be {@linkplain #read read}. */
  public Optional<String> find(String topic, Bytes stored) {
    return ChunkManifest.isManifest(stored)
        ? cached.find(new Large(topic, ChunkManifest.decode(stored)))
        : Optional.of(Envelope.orderingKey(stored));
  }

  /** Returns the key, at once if it is known. The result is empty if the chunk is gone. */
  public Async<Optional<String>> read(String topic, Bytes stored) {
    Optional<String> known = find(topic, stored);
    return known.isPresent()
        ? Async.of(known)
        : done -> read(new Large(topic, ChunkManifest.decode(stored)), done);
  }

  private void read(Large message, Consumer<Result<Optional<String>>> done) {
    boolean isFirst = !readers.containsKey(message);
    readers.computeIfAbsent(message, _ -> new ArrayList<>()).add(done);
    if (isFirst) {
      chunks
          .readFirst(message.topic(), message.manifest())
          .map(chunk -> chunk.map(Envelope::orderingKey))
          .start(key -> {
            if (key instanceof Result.Ok<Optional<String>> ok) {
              ok.value().ifPresent(found -> cached.put(message, found));
            }
            Objects.requireNonNull(readers.remove(message)).forEach(reader -> reader.accept(key));
          });
    }
  }
}
