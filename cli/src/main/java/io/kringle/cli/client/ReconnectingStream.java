package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Terminal;
import io.kringle.http.model.EndedJson;
import io.kringle.testkit.Pause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads an event stream of a node, and reconnects with exponential back-off when it ends. */
public final class ReconnectingStream {
  private static final long INITIAL_BACKOFF_MILLIS = 250;
  private static final long MAX_BACKOFF_MILLIS = 8_000;

  private ReconnectingStream() {}

  /**
   * Passes events to a handler. A failure of the first connection is not retried, nor is a stream
   * that the node ends for good.
   *
   * @param request called for each connection attempt
   * @param shouldReconnect called whenever a stream has ended
   * @return the exit code
   */
  public static int read(
      Supplier<NodeRequest> request,
      Consumer<EventStreamReader.Event> handler,
      BooleanSupplier shouldReconnect)
      throws InterruptedException {
    NodeRequest first = request.get();
    AtomicReference<Optional<EndedJson>> ending = new AtomicReference<>(Optional.empty());
    Consumer<EventStreamReader.Event> untilEnd =
        event -> {
          if (event.type().equals(EndedJson.TYPE)) {
            ending.set(Optional.of(event.as(EndedJson.class)));
          } else {
            handler.accept(event);
          }
        };
    first.stream().forEach(untilEnd);
    while (shouldReconnect.getAsBoolean()) {
      Optional<EndedJson> ended = ending.getAndSet(Optional.empty());
      if (ended.isPresent() && !ended.get().reconnect()) {
        throw CommandFailure.failed("the stream has ended: " + ended.get().reason());
      }
      Terminal.note(
          "kringle: lost the connection to "
              + first.node()
              + ended.map(end -> " (" + end.reason() + ")").orElse("")
              + "; reconnecting");
      reconnect(request).forEach(untilEnd);
    }
    return Exit.DONE;
  }

  private static EventStreamReader reconnect(Supplier<NodeRequest> request)
      throws InterruptedException {
    for (long wait = INITIAL_BACKOFF_MILLIS; ; wait = Math.min(2 * wait, MAX_BACKOFF_MILLIS)) {
      Pause.of(Duration.ofMillis(wait));
      try {
        return request.get().stream();
      } catch (CommandFailure failure) {
        if (failure.exit() != Exit.UNAVAILABLE) {
          throw failure;
        }
      }
    }
  }
}
