package io.kringle.store.http;

import static io.kringle.http.route.ProblemException.badRequest;

import io.kringle.Names;
import io.kringle.StoreChange;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.Request;
import io.kringle.http.route.SharedLimit;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Streams the current values of a key or key prefix to an HTTP client, and then their changes, as
 * server-sent events. The id of an event is the version of its record. A slow client gets only the
 * latest change of each record, so skipped changes take no memory.
 */
final class WatchStream {
  static final String GAUGE = "kringle.http.watch.streams";

  /** At most one list of changes waits for the client. */
  private final EventQueue events = new EventQueue(1);

  private volatile CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

  private WatchStream() {}

  /** The prefix watches of HTTP clients, which leave some of the node's 64 to its application. */
  private static final class Prefixes {
    private static final int MAX = 56;

    final SharedLimit limit =
        new SharedLimit(
            MAX,
            "prefix watches",
            "too many watches on this node: HTTP clients have " + MAX + " open on key prefixes");
  }

  static CompletionStage<Response> open(Request request) {
    Optional<String> key = request.query().text("key");
    Optional<String> prefix = request.query().text("prefix");
    if (key.isPresent() == prefix.isPresent()) {
      throw badRequest("specify either ?key=K or ?prefix=P");
    }
    StreamSlots.Slot slot = request.context().slots().take(request.caller(), GAUGE);
    if (prefix.isPresent()) {
      slot.within(request.context().frontend().shared(Prefixes.class, Prefixes::new).limit);
    }

    WatchStream stream = new WatchStream();
    slot.onShutdown(stream::end);
    String what = key.or(() -> prefix).orElseThrow();
    RestartingWatch watch =
        new RestartingWatch(
            listener -> request.node().store().onLoop().watch(what, prefix.isPresent(), listener),
            stream::changed,
            stream::end);
    return watch
        .open()
        .whenComplete(
            (opened, failure) -> {
              if (failure != null) {
                slot.release();
              }
            })
        .thenApply(
            opened ->
                EventStream.response(
                    request,
                    new byte[0],
                    stream.events,
                    () -> {
                      slot.release();
                      watch.close();
                      stream.end();
                    }));
  }

  /** The result completes when the client is ready for the next changes. */
  private CompletionStage<Void> changed(List<StoreChange> changes) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (StoreChange change : changes) {
      if (!(change instanceof StoreChange.Entry entry)) {
        text.writeBytes(
            QueuedEvent.json(
                change instanceof StoreChange.Reset ? "reset" : "current", new StoreJson.Marker()));
      } else if (!entry.key().startsWith(Names.INTERNAL)) {
        StoreJson.Entry json =
            new StoreJson.Entry(
                entry.key(),
                entry.version(),
                entry.contentType(),
                JsonBytes.of(entry.value()),
                Optional.empty(),
                Optional.empty());
        text.writeBytes(
            QueuedEvent.json(entry.version(), entry.value().isPresent() ? "put" : "deleted", json));
      }
    }
    QueuedEvent event = QueuedEvent.of(text.toByteArray());
    sent = event.sent();
    if (!events.offer(event)) {
      event.sent().complete(null);
    }
    return event.sent();
  }

  private void end() {
    events.end();
    sent.complete(null);
  }
}
