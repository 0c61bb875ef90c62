package io.kringle.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.CommandJson;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Listens to a stream of a node's events until interrupted, also across a restart of the node. */
public final class ReconnectingStream {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(8);

  /** Four times what a node lets pass between signs of life, unless it is told otherwise. */
  private static final Duration SILENCE = Duration.ofMinutes(1);

  private final NodeClient http;
  private final Function<HttpRequest.Builder, HttpRequest.Builder> prepare;
  private final String path;
  private final Consumer<EventStreamReader.Event> print;

  /**
   * Events that come from {@code path}.
   *
   * @param prepare finishes each request
   */
  public ReconnectingStream(
      NodeClient http,
      String path,
      Function<HttpRequest.Builder, HttpRequest.Builder> prepare,
      Consumer<EventStreamReader.Event> print) {
    this.http = http;
    this.path = path;
    this.prepare = prepare;
    this.print = print;
  }

  /** Does not return. */
  public int forever() throws InterruptedException {
    return asLongAs(() -> true);
  }

  /** The same, but whenever the stream has ended, {@code goesOn} says whether to open another. */
  public int asLongAs(BooleanSupplier goesOn) throws InterruptedException {
    Optional<CommandFailure> failure = listen();
    if (failure.isPresent()) {
      throw failure.get();
    }
    while (goesOn.getAsBoolean()) {
      System.err.println("kringle: the node at " + http.base() + " went away; trying again");
      Duration pause = FIRST_PAUSE;
      do {
        Pause.of(pause);
        pause = pause.multipliedBy(2);
        pause = pause.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : pause;
      } while (listen().isPresent());
    }
    return Exit.DONE;
  }

  /** What an event says, where that is JSON. */
  public static JsonNode json(EventStreamReader.Event event) {
    try {
      return CommandJson.MAPPER.readTree(event.data());
    } catch (JsonProcessingException broken) {
      throw new CommandFailure(Exit.FAILED, "the node sent what is not JSON: " + broken);
    }
  }

  /** Prints events until the stream ends; if there was none, why. */
  private Optional<CommandFailure> listen() throws InterruptedException {
    HttpRequest.Builder request = http.endless(path).GET();
    boolean connected = false;
    try {
      HttpResponse<InputStream> response = http.stream(prepare.apply(request).build());
      if (response.statusCode() != 200) {
        return Optional.of(refusal(response));
      }
      connected = true;
      try (EventStreamReader events =
          new EventStreamReader(new IdleTimeoutStream(response.body(), SILENCE))) {
        for (Optional<EventStreamReader.Event> event = events.next();
            event.isPresent();
            event = events.next()) {
          print.accept(event.get());
        }
      }
    } catch (IOException lost) {
      return connected ? Optional.empty() : Optional.of(http.unreachable(lost));
    }
    return Optional.empty();
  }

  /** What the node says against it: later it may say otherwise, unless the request is at fault. */
  private CommandFailure refusal(HttpResponse<InputStream> response) throws IOException {
    try (InputStream body = response.body()) {
      String reason =
          NodeClient.problem(response.statusCode(), response.uri(), body.readAllBytes());
      String line = "the node at " + http.base() + " refused: " + reason;
      if (response.statusCode() >= 400 && response.statusCode() < 500) {
        throw new CommandFailure(NodeClient.exit(response.statusCode()), line);
      }
      return new CommandFailure(Exit.UNAVAILABLE, line);
    }
  }
}
