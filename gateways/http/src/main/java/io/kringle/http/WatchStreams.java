package io.kringle.http;

import io.kringle.KringleStore;
import io.kringle.StoreChange;
import io.kringle.auth.ReservedKeys;
import io.kringle.http.server.Response;
import io.kringle.spi.GatewaySettings;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * {@code /v1/watch}: what the store has under a key or a prefix, and then what changes, as
 * server-sent events. A slow client gets the latest change of each record; the ones before are
 * skipped, and take no memory.
 */
final class WatchStreams {
  private final KringleStore store;
  private final GatewaySettings config;
  private final StreamSlots slots;
  private final Set<Stream> open = ConcurrentHashMap.newKeySet();

  WatchStreams(KringleStore store, GatewaySettings config, StreamSlots slots) {
    this.store = store;
    this.config = config;
    this.slots = slots;
  }

  /** An open stream. At most one list of changes at a time waits for its client. */
  private static final class Stream {
    private final EventQueue events = new EventQueue(1);
    private volatile CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

    /** Completes when the client is to get the next changes. */
    CompletionStage<Void> changed(List<StoreChange> changes) {
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      changes.stream()
          .filter(WatchStreams::isVisible)
          .forEach(change -> text.writeBytes(EventText.change(change)));
      QueuedEvent event = QueuedEvent.of(text.toByteArray());
      sent = event.sent();
      if (!events.offer(event)) {
        event.sent().complete(null);
      }
      return event.sent();
    }

    void end() {
      events.end();
      sent.complete(null);
    }
  }

  private static boolean isVisible(StoreChange change) {
    return !(change instanceof StoreChange.Entry entry && ReservedKeys.contain(entry.key()));
  }

  CompletionStage<Response> open(Request request) {
    Parameters query = request.query();
    Optional<String> key = query.text("key");
    Optional<String> prefix = query.text("prefix");
    if (key.isPresent() == prefix.isPresent()) {
      throw new Problem.Refusal(400, "name what to watch: ?key=K, or ?prefix=P");
    }
    StreamSlots.Slot slot = slots.take();
    Stream stream = new Stream();
    open.add(stream);
    return store
        .watch(key.or(() -> prefix).orElseThrow(), prefix.isPresent(), stream::changed)
        .whenComplete(
            (watch, failure) -> {
              if (failure != null) {
                end(stream, slot);
              }
            })
        .thenApply(
            watch ->
                EventStream.response(
                    new byte[0],
                    stream.events,
                    config.heartbeat(),
                    () -> {
                      end(stream, slot);
                      watch.close();
                    }));
  }

  private void end(Stream stream, StreamSlots.Slot slot) {
    open.remove(stream);
    slot.release();
    stream.end();
  }

  /** How many streams are open. */
  int count() {
    return open.size();
  }

  /** Ends every stream. */
  void close() {
    open.forEach(Stream::end);
  }
}
