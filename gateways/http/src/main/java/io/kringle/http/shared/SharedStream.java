package io.kringle.http.shared;

import io.kringle.http.model.EndedJson;
import io.kringle.http.model.SharedStreamJson.StreamChange;
import io.kringle.http.route.Request;
import io.kringle.http.server.ResponseStream;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.EventStream;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sends the events of many streams over one connection. The streams that have events take turns.
 * Used on the connection's thread, except for {@link #end}.
 */
final class SharedStream implements ResponseStream {
  static final int MAX_STREAMS = 1_024;

  private static final EndedJson CROWDED =
      new EndedJson("a connection carries at most " + MAX_STREAMS + " streams", false);

  private final Request request;
  private final InnerRequests requests;

  /** The connection's own events: its first, and its last. */
  private final EventQueue events = new EventQueue(0);

  private final ResponseStream own;
  private final Map<Long, InnerStream> streams = new HashMap<>();

  /** The streams that may have more to send or to hold since {@link #collect}. */
  private final Queue<InnerStream> changed = new ConcurrentLinkedQueue<>();

  private final SequencedSet<InnerStream> due = new LinkedHashSet<>();

  /** The streams whose entries in {@link #retained} may be out of date. */
  private final Set<InnerStream> touched = new LinkedHashSet<>();

  private final Map<InnerStream, List<byte[]>> retained = new HashMap<>();

  /** The stream that is within an event. */
  private @Nullable InnerStream current;

  private volatile Runnable ready = () -> {};
  private boolean isClosed;

  /** Creates the stream; {@code release} runs once, when it ends or is dropped. */
  SharedStream(Request request, byte[] first, Runnable release) {
    this.request = request;
    this.requests = request.context().frontend().shared(InnerRequests.class, InnerRequests::new);
    this.own = EventStream.response(request, first, events, release).stream().orElseThrow();
  }

  void end(EndedJson reason) {
    events.end(reason);
  }

  void apply(StreamChange change) {
    if (change.open().isPresent() && !isClosed && !streams.containsKey(change.stream())) {
      open(new InnerStream(change.stream()), change.open().get(), change.lastEventId());
    }
    InnerStream stream = streams.get(change.stream());
    if (stream != null) {
      change.checkpoint().ifPresent(stream::confirm);
      if (change.close().orElse(false)) {
        stream.close();
        streams.remove(stream.number);
      }
      wake(stream);
    }
  }

  private void open(InnerStream stream, String target, Optional<String> lastEventId) {
    if (streams.size() >= MAX_STREAMS) {
      end(CROWDED);
      return;
    }
    streams.put(stream.number, stream);
    var _ =
        requests
            .open(request, target, lastEventId)
            .thenAcceptAsync(
                response -> stream.opened(response, () -> wake(stream)), request.thread());
  }

  /** Thread-safe. */
  private void wake(InnerStream stream) {
    if (stream.hasChanged.compareAndSet(false, true)) {
      changed.add(stream);
      ready.run();
    }
  }

  private void collect() {
    for (InnerStream stream = changed.poll(); stream != null; stream = changed.poll()) {
      stream.hasChanged.set(false);
      if (stream.isClosed()) {
        due.remove(stream);
      } else {
        due.add(stream);
      }
      touched.add(stream);
    }
  }

  @Override
  public void begin(Runnable listener) {
    ready = listener;
    own.begin(listener);
  }

  @Override
  public Optional<Part> next() {
    if (current != null) {
      return nextOf(current);
    }
    Optional<Part> part = own.next();
    collect();
    while (part.isEmpty() && !own.isOver() && !due.isEmpty()) {
      part = nextOf(due.removeFirst());
    }
    return part;
  }

  private Optional<Part> nextOf(InnerStream stream) {
    Optional<Part> part = stream.next();
    current = stream.isWithinEvent() ? stream : null;
    touched.add(stream);
    if (stream.isClosed()) {
      streams.remove(stream.number, stream);
    } else if (part.isPresent()) {
      due.add(stream);
    }
    return part;
  }

  @Override
  public List<byte[]> retained() {
    collect();
    for (InnerStream stream : touched) {
      List<byte[]> arrays = stream.retained();
      retained.compute(stream, (_, _) -> arrays.isEmpty() ? null : arrays);
    }
    touched.clear();
    return retained.values().stream().flatMap(List::stream).toList();
  }

  @Override
  public Optional<Heartbeat> heartbeat() {
    return own.heartbeat();
  }

  @Override
  public Optional<byte[]> lastPart(boolean isRevoked) {
    return current == null ? own.lastPart(isRevoked) : Optional.empty();
  }

  @Override
  public boolean isOver() {
    return own.isOver();
  }

  @Override
  public void close() {
    isClosed = true;
    streams.values().forEach(InnerStream::release);
    streams.clear();
    Optional.ofNullable(current).ifPresent(InnerStream::release);
    own.close();
  }
}
