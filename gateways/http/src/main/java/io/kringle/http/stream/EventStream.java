package io.kringle.http.stream;

import io.kringle.Registration;
import io.kringle.http.model.EndedJson;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import io.kringle.http.server.ResponseStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Streams server-sent events to an HTTP client: an initial event, then those from a queue. */
public final class EventStream implements ResponseStream {
  /** A comment, which receivers ignore. It keeps proxies from closing an idle connection. */
  private static final byte[] HEARTBEAT = ": still here\n\n".getBytes(StandardCharsets.UTF_8);

  private static final QueuedEvent NONE = QueuedEvent.of(new byte[0]);

  private final EventQueue events;
  private final Duration heartbeat;

  /** Present if the client takes work. */
  private final Optional<Runnable> onShed;

  private final Runnable release;
  private QueuedEvent current;
  private Iterator<byte[]> chunks;

  private EventStream(
      byte[] first,
      EventQueue events,
      Duration heartbeat,
      Optional<Runnable> onShed,
      Runnable release) {
    this.onShed = onShed;
    this.events = events;
    this.heartbeat = heartbeat;
    this.release = release;
    current = QueuedEvent.of(first);
    // Most clients report a stream as open only when its first bytes arrive.
    chunks = List.of(HEARTBEAT, first).iterator();
  }

  /**
   * Creates the response.
   *
   * @param first the first event; may be empty
   * @param release called once, when the stream ends or is dropped before it begins
   */
  public static Response response(
      Request request, byte[] first, EventQueue events, Runnable release) {
    return response(request, first, events, Optional.empty(), release);
  }

  /**
   * As above, for a client that takes work. {@code onShed} runs if the node has no memory for its
   * events.
   */
  public static Response forWork(
      Request request, byte[] first, EventQueue events, Runnable onShed, Runnable release) {
    return response(request, first, events, Optional.of(onShed), release);
  }

  private static Response response(
      Request request,
      byte[] first,
      EventQueue events,
      Optional<Runnable> onShed,
      Runnable release) {
    Registration listed = request.context().links().addProgram(request.program());
    Runnable close =
        () -> {
          listed.close();
          release.run();
        };
    EventStream stream =
        new EventStream(first, events, request.settings().heartbeat(), onShed, close);
    return response(stream);
  }

  /** Returns the response for any stream of events. */
  public static Response response(ResponseStream stream) {
    // By default, nginx holds a response back until its buffer is full.
    return Response.of("text/event-stream", stream)
        .header("Cache-Control", "no-store")
        .header("X-Accel-Buffering", "no");
  }

  @Override
  public Optional<Heartbeat> heartbeat() {
    return Optional.of(new Heartbeat(heartbeat, HEARTBEAT));
  }

  @Override
  public void begin(Runnable ready) {
    events.listen(ready);
  }

  @Override
  public Optional<Part> next() {
    if (!chunks.hasNext()) {
      Optional<QueuedEvent> event = events.poll();
      if (event.isEmpty()) {
        return Optional.empty();
      }
      current = event.get();
      chunks = current.text().iterator();
    }
    QueuedEvent event = current;
    byte[] chunk = chunks.next();
    return Optional.of(new Part(chunk, chunks.hasNext() ? () -> {} : () -> sent(event)));
  }

  /** Forgets the event, which an idle stream would otherwise keep in memory. */
  private void sent(QueuedEvent event) {
    if (current.equals(event)) {
      current = NONE;
      chunks = Collections.emptyIterator();
    }
    event.sent().complete(null);
  }

  @Override
  public List<byte[]> retained() {
    List<byte[]> arrays = new ArrayList<>();
    arrays.add(current.content());
    events.forEach(event -> arrays.add(event.content()));
    return arrays;
  }

  @Override
  public Optional<byte[]> lastPart(boolean isRevoked) {
    EndedJson reason = isRevoked ? EndedJson.TOKEN_INVALID : EndedJson.TOKEN_UNVERIFIED;
    return chunks.hasNext()
        ? Optional.empty()
        : Optional.of(QueuedEvent.json(EndedJson.TYPE, reason));
  }

  @Override
  public boolean holdsWork() {
    // After its last event, the client must read on like any other.
    return onShed.isPresent() && !events.isClosed();
  }

  @Override
  public void shed() {
    onShed.ifPresent(Runnable::run);
  }

  @Override
  public boolean isOver() {
    return !chunks.hasNext() && events.isOver();
  }

  @Override
  public void close() {
    // The owner may still withdraw events that were not sent.
    release.run();
    events.discard();
  }
}
