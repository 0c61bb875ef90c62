package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.KringleException;
import io.kringle.Names;
import io.kringle.StoreChange;
import io.kringle.http.model.EndedJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.store.GatewayStore;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Streams the current values of a key or key prefix to an HTTP client, and then their changes, as
 * server-sent events. The id of an event is the position from which any node resumes the watch. A
 * slow client gets only the latest change of each record, so skipped changes take no memory.
 */
final class WatchStream {
  static final String GAUGE = "kringle.http.watch.streams";

  private static final int MAX_SMALL_BYTES = 16 << 10;

  /** The approximate size of an event without its key and value. */
  private static final int EVENT_BYTES = 64;

  /** At most one list of changes waits for the client. */
  private final EventQueue events = new EventQueue(1);

  private volatile CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

  /**
   * Whether the client has a position to resume from. Used by one call of the listener at a time.
   */
  private boolean hasPosition;

  private WatchStream(boolean hasPosition) {
    this.hasPosition = hasPosition;
  }

  static CompletionStage<Response> open(Request request) {
    Optional<String> key = request.query().text("key");
    Optional<String> prefix = request.query().text("prefix");
    if (key.isPresent() == prefix.isPresent()) {
      throw badRequest("specify either ?key=K or ?prefix=P");
    }
    Optional<String> lastId = request.header("Last-Event-ID");
    boolean startsOver = lastId.filter(GatewayStore.START::equals).isPresent();
    WatchStream stream = new WatchStream(lastId.isPresent() && !startsOver);
    String what = key.or(() -> prefix).orElseThrow();
    GatewayStore store = request.node().feature(GatewayStore.class);
    RestartingWatch watch =
        new RestartingWatch(
            (position, listener) -> {
              try {
                return store.watch(what, prefix.isPresent(), position, listener);
              } catch (IllegalArgumentException invalid) {
                throw ProblemException.named(
                    400,
                    "invalid-resume-id",
                    "cannot resume from this Last-Event-ID: it is damaged, or belongs to a watch of"
                        + " other keys");
              }
            },
            stream::changed,
            stream::failed);
    StreamSlots.Slot slot = request.context().slots().take(request.caller(), GAUGE);
    slot.onShutdown(() -> stream.end(EndedJson.NODE_STOPS));
    byte[] first = startsOver ? marker(GatewayStore.START, "reset") : new byte[0];
    return watch
        .open(lastId.orElse(GatewayStore.START))
        .whenComplete((opened, failure) -> {
          if (failure != null) {
            slot.release();
          }
        })
        .thenApply(opened ->
            EventStream.response(
                request,
                first,
                stream.events,
                () -> {
                  slot.release();
                  watch.close();
                  stream.end(EndedJson.CLOSED);
                }));
  }

  /** The result completes when the client is ready for the next changes. */
  private CompletionStage<Void> changed(List<StoreChange> changes, String position) {
    List<StoreChange> shown =
        changes.stream()
            .filter(change ->
                !(change instanceof StoreChange.Entry entry
                    && entry.key().startsWith(Names.INTERNAL)))
            .toList();
    // A client that has only a part of the first state must learn that it starts over.
    String within = hasPosition && !position.equals(GatewayStore.START) ? "" : GatewayStore.START;
    hasPosition = !position.equals(GatewayStore.START);
    // The watchers of a prefix get their changes in one step, which should not encode them all. A
    // large text is encoded now, so that it counts towards the memory for unread events.
    QueuedEvent event =
        isSmall(shown)
            ? new QueuedEvent(
                () -> List.of(encode(shown, within, position)).iterator(),
                new byte[0],
                new CompletableFuture<>())
            : QueuedEvent.of(encode(shown, within, position));
    sent = event.sent();
    if (!events.offer(event)) {
      event.sent().complete(null);
    }
    return event.sent();
  }

  private static boolean isSmall(List<StoreChange> changes) {
    long bytes = 0;
    for (StoreChange change : changes) {
      if (change instanceof StoreChange.Entry entry) {
        bytes +=
            EVENT_BYTES + entry.key().length() + entry.value().map(value -> value.length).orElse(0);
      }
    }
    return bytes <= MAX_SMALL_BYTES;
  }

  private static byte[] encode(List<StoreChange> changes, String within, String last) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (int i = 0; i < changes.size(); i++) {
      String id = i == changes.size() - 1 ? last : within;
      if (changes.get(i) instanceof StoreChange.Entry entry) {
        StoreJson.Entry json =
            new StoreJson.Entry(
                entry.key(),
                entry.version(),
                entry.contentType(),
                JsonBytes.of(entry.value()),
                Optional.empty(),
                Optional.empty());
        text.writeBytes(QueuedEvent.json(id, entry.value().isPresent() ? "put" : "deleted", json));
      } else {
        text.writeBytes(
            marker(id, changes.get(i) instanceof StoreChange.Reset ? "reset" : "current"));
      }
    }
    return text.toByteArray();
  }

  private static byte[] marker(String id, String type) {
    return QueuedEvent.json(id, type, new StoreJson.Marker());
  }

  private void failed(Throwable thrown) {
    end(
        ProblemException.unwrap(thrown) instanceof KringleException failure
            ? EndedJson.of(failure)
            : new EndedJson("the watch has failed", true));
  }

  private void end(EndedJson reason) {
    events.end(reason);
    sent.complete(null);
  }
}
