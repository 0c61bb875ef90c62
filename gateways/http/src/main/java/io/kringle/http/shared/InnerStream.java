package io.kringle.http.shared;

import io.kringle.http.model.EndedJson;
import io.kringle.http.model.SharedStreamJson;
import io.kringle.http.server.Response;
import io.kringle.http.server.ResponseStream;
import io.kringle.http.server.ResponseStream.Part;
import io.kringle.http.stream.QueuedEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One of the streams that a connection carries. It pauses while its client has not confirmed its
 * checkpoints, so one that nobody reads delays no other. Used on the connection's thread.
 */
final class InnerStream {
  private static final int CHECKPOINT_BYTES = 32 << 10;
  private static final int MAX_UNCONFIRMED = 4;
  private static final EndedJson OVER = new EndedJson("the stream has ended", true);

  final long number;

  /** Whether the connection has been told to look at it again. Set on any thread. */
  final AtomicBoolean hasChanged = new AtomicBoolean();

  private @Nullable ResponseStream source;

  /** The last event, once it is known. */
  private byte @Nullable [] last;

  private long sentBytes;
  private long checkpoints;
  private long confirmed;
  private boolean isWithinEvent;
  private boolean isClosed;

  InnerStream(long number) {
    this.number = number;
  }

  void opened(Response response, Runnable ready) {
    source = response.stream().orElse(null);
    if (isClosed) {
      release();
    } else if (source == null) {
      String problem = new String(response.body(), StandardCharsets.UTF_8).strip();
      last = ("event: refused\ndata: " + problem + "\n\n").getBytes(StandardCharsets.UTF_8);
      ready.run();
    } else {
      source.begin(ready);
      ready.run();
    }
  }

  void confirm(long checkpoint) {
    confirmed = Math.clamp(checkpoint, confirmed, checkpoints);
  }

  /** Whether the last part has ended within an event, so that no other stream may follow it. */
  boolean isWithinEvent() {
    return isWithinEvent;
  }

  boolean isClosed() {
    return isClosed;
  }

  Optional<Part> next() {
    boolean beginsEvent = !isWithinEvent;
    Optional<Part> part = beginsEvent ? nextEvent() : nextOfSource();
    if (isClosed && !isWithinEvent) {
      release();
    }
    return beginsEvent ? part.map(this::labelled) : part;
  }

  private Optional<Part> nextEvent() {
    if (isClosed) {
      return Optional.empty();
    }
    if (sentBytes >= CHECKPOINT_BYTES) {
      sentBytes = 0;
      return own(QueuedEvent.json("checkpoint", new SharedStreamJson.Checkpoint(++checkpoints)));
    }
    Optional<Part> part =
        checkpoints - confirmed < MAX_UNCONFIRMED ? nextOfSource() : Optional.empty();
    if (part.isEmpty() && source != null && source.isOver()) {
      last = QueuedEvent.json(EndedJson.TYPE, OVER);
    }
    if (part.isEmpty() && last != null) {
      isClosed = true;
      return own(last);
    }
    return part;
  }

  private Optional<Part> nextOfSource() {
    Optional<Part> part = source == null ? Optional.empty() : source.next();
    part.map(Part::text)
        .filter(text -> text.length > 0)
        .ifPresent(text -> {
          sentBytes += text.length;
          // Within an event, each line feed is followed by a field.
          isWithinEvent =
              text.length < 2 || text[text.length - 1] != '\n' || text[text.length - 2] != '\n';
        });
    return part;
  }

  private static Optional<Part> own(byte[] event) {
    return Optional.of(new Part(event, () -> {}));
  }

  private Part labelled(Part part) {
    if (part.text().length == 0) {
      return part;
    }
    byte[] label = ("stream: " + number + "\n").getBytes(StandardCharsets.US_ASCII);
    ByteBuffer text = ByteBuffer.allocate(label.length + part.text().length);
    return new Part(text.put(label).put(part.text()).array(), part.sent());
  }

  List<byte[]> retained() {
    return source == null
        ? List.of()
        : source.retained().stream().filter(it -> it.length > ResponseStream.SMALL_BYTES).toList();
  }

  /** Ends the stream after the event that it is sending. */
  void close() {
    isClosed = true;
    if (!isWithinEvent) {
      release();
    }
  }

  /** Ends the stream at once. */
  void release() {
    isClosed = true;
    ResponseStream open = source;
    source = null;
    if (open != null) {
      open.close();
    }
  }
}
