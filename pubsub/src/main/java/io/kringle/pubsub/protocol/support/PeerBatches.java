package io.kringle.pubsub.protocol.support;

import io.kringle.pubsub.messages.FilterMessage;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Sends the parts that one turn has for a peer together, in order.
 *
 * @param <T> the type of a part
 */
public final class PeerBatches<T> {
  /** A larger part goes alone. */
  private static final int MAX_BYTES = 64 << 10;

  private final TopicsContext context;
  private final ToIntFunction<T> size;
  private final Function<List<T>, Message> message;
  private final Map<Peer, Batch<T>> batches = new LinkedHashMap<>();

  private static final class Batch<T> {
    final List<T> parts = new ArrayList<>();
    long bytes;
  }

  public PeerBatches(
      TopicsContext context, ToIntFunction<T> size, Function<List<T>, Message> message) {
    this.context = context;
    this.size = size;
    this.message = message;
  }

  public void add(Peer to, T part) {
    if (batches.isEmpty()) {
      context.later(this::sendAll);
    }
    Batch<T> batch = batches.computeIfAbsent(to, _ -> new Batch<>());
    int bytes = size.applyAsInt(part);
    if (batch.parts.size() == FilterMessage.MAX_BATCH || batch.bytes + bytes > MAX_BYTES) {
      send(to, batch);
    }
    batch.parts.add(part);
    batch.bytes += bytes;
  }

  private void sendAll() {
    batches.forEach(this::send);
    batches.clear();
  }

  private void send(Peer to, Batch<T> batch) {
    if (!batch.parts.isEmpty()) {
      context.world().send(to, message.apply(List.copyOf(batch.parts)));
      batch.parts.clear();
      batch.bytes = 0;
    }
  }
}
