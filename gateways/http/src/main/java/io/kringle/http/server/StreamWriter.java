package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes a {@link ResponseStream} whenever it has data and the connection is writable. Runs on the
 * connection's thread, except for {@link #wake}.
 */
// Justification: a failed write closes the channel, which has a listener.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamWriter {
  /** Parts are coalesced up to this size, as each write is a system call. */
  private static final int CHUNK = 32 << 10;

  private final Channel channel;
  private final ResponseStream stream;
  private final ResponseMemory.Account memory;
  private final Runnable sentAll;
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private long lastWrite = System.nanoTime();
  private long written;
  // Whether the stream had nothing more to send when it was last asked.
  private boolean isCaughtUp;
  private boolean isPaused;
  private boolean isOver;
  private boolean isClosed;
  private Future<?> beat;

  StreamWriter(
      Channel channel, ResponseStream stream, ResponseMemory.Account memory, Runnable sentAll) {
    this.memory = memory;
    this.channel = channel;
    this.stream = stream;
    this.sentAll = sentAll;
    beat = channel.eventLoop().newSucceededFuture(null);
  }

  void begin() {
    stream.begin(this::wake);
    write();
    stream.heartbeat().ifPresent(heartbeat -> beatAfter(heartbeat.every().toNanos()));
  }

  /** Returns the number of bytes taken from the stream. */
  long written() {
    return written;
  }

  /**
   * Schedules a write as a separate task, since one may be in progress. It waits for the loop's
   * next turn, because Netty runs new tasks for up to a second before it reads its sockets again.
   * Thread-safe.
   */
  void wake() {
    if (isWoken.compareAndSet(false, true)) {
      EventLoop loop = channel.eventLoop();
      loop.execute(() -> loop.schedule(this::write, 0, TimeUnit.NANOSECONDS));
    }
  }

  private void write() {
    isWoken.set(false);
    isCaughtUp = false;
    while (!isCaughtUp && !isOver && !isPaused && channel.isWritable()) {
      isCaughtUp = !writeChunk();
    }
    if (!isOver && stream.isOver()) {
      writeEnd();
    }
    channel.flush();
    account();
  }

  /** Closes the connection if there is no memory for the data that waits for its client. */
  void account() {
    if (!memory.hold(stream.retained())) {
      stream.shed();
      channel.close();
    }
  }

  private void writeEnd() {
    isOver = true;
    channel
        .write(LastHttpContent.EMPTY_LAST_CONTENT)
        .addListener((Future<Void> write) -> sentAll.run());
  }

  /** Holds the stream back, or lets it go on. */
  void setPaused(boolean pauses) {
    if (isPaused && !pauses) {
      wake();
    }
    isPaused = pauses;
  }

  /** Ends the body because it has lost its permit, and releases the stream at once. */
  void end(boolean isRevoked) {
    if (!isOver) {
      stream
          .lastPart(isRevoked)
          .ifPresent(text -> channel.write(new DefaultHttpContent(Unpooled.wrappedBuffer(text))));
      writeEnd();
    }
    close();
    channel.flush();
  }

  /** Writes the next parts; false if there are none. */
  private boolean writeChunk() {
    Optional<ResponseStream.Part> part = stream.next();
    if (part.isEmpty()) {
      return false;
    }
    ByteBuf chunk = channel.alloc().buffer(part.get().text().length);
    List<Runnable> sent = new ArrayList<>();
    while (part.isPresent()) {
      chunk.writeBytes(part.get().text());
      sent.add(part.get().sent());
      part = chunk.readableBytes() < CHUNK ? stream.next() : Optional.empty();
    }
    lastWrite = System.nanoTime();
    written += chunk.readableBytes();
    channel
        .write(new DefaultHttpContent(chunk))
        .addListener((Future<Void> write) -> {
          if (write.isSuccess()) {
            sent.forEach(Runnable::run);
          }
        });
    return true;
  }

  private void beatAfter(long nanos) {
    beat = channel.eventLoop().schedule(this::beat, Math.max(1, nanos), TimeUnit.NANOSECONDS);
  }

  private void beat() {
    write();
    ResponseStream.Heartbeat heartbeat = stream.heartbeat().orElseThrow();
    long rest = heartbeat.every().toNanos() - (System.nanoTime() - lastWrite);
    // Being writable is not enough: after a flush, a heartbeat could split an event.
    if (rest <= 0 && isCaughtUp && !isOver && channel.isWritable()) {
      lastWrite = System.nanoTime();
      ByteBuf text = channel.alloc().buffer(heartbeat.text().length).writeBytes(heartbeat.text());
      channel.writeAndFlush(new DefaultHttpContent(text));
    }
    beatAfter(rest <= 0 ? heartbeat.every().toNanos() : rest);
  }

  /** Releases the stream, after it was sent or the connection has closed. */
  void close() {
    isOver = true;
    beat.cancel(false);
    if (!isClosed) {
      isClosed = true;
      stream.close();
    }
  }
}
