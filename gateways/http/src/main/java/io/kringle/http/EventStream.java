package io.kringle.http;

import io.kringle.http.server.Response;
import io.kringle.http.server.ResponseStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The events of a queue as the answer to a request, after a greeting. */
final class EventStream implements ResponseStream {
  private final EventQueue events;
  private final Duration heartbeat;
  private final Runnable release;
  private QueuedEvent current;
  private Iterator<byte[]> chunks;

  private EventStream(byte[] greeting, EventQueue events, Duration heartbeat, Runnable release) {
    this.events = events;
    this.heartbeat = heartbeat;
    this.release = release;
    current = QueuedEvent.of(greeting);
    // Most clients tell their users of a stream as soon as anything of it has come.
    chunks = List.of(EventText.heartbeat(), greeting).iterator();
  }

  /**
   * The answer.
   *
   * @param greeting comes first; may be empty
   * @param heartbeat the longest silence
   * @param release called once: when the stream ends, or when it never begins
   */
  static Response response(
      byte[] greeting, EventQueue events, Duration heartbeat, Runnable release) {
    return Response.of("text/event-stream", new EventStream(greeting, events, heartbeat, release))
        .header("Cache-Control", "no-store");
  }

  @Override
  public Heartbeat heartbeat() {
    return new Heartbeat(heartbeat, EventText.heartbeat());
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
    boolean isLast = !chunks.hasNext();
    return Optional.of(new Part(chunk, () -> sent(event, isLast)));
  }

  private static void sent(QueuedEvent event, boolean isWhole) {
    if (isWhole) {
      event.sent().complete(null);
    }
  }

  @Override
  public boolean isOver() {
    return !chunks.hasNext() && events.isOver();
  }

  @Override
  public void close() {
    events.discard();
    release.run();
  }
}
