package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a body that is still being made: whenever there is something, and as much as the connection
 * has room for. Runs on the connection's thread, but for {@link #wake}.
 */
// Justification: a failed write closes the channel, and that is what is listened for.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamWriter {
  /** Parts are put together up to this size, as each write is a system call. */
  private static final int CHUNK = 32 << 10;

  private final Channel channel;
  private final ResponseStream stream;
  private final Runnable sentAll;
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private long lastWrite = System.nanoTime();
  // Whether the stream had nothing more to send when it was last asked.
  private boolean isCaughtUp;
  private boolean isOver;
  private boolean isClosed;
  private Future<?> beat;

  /**
   * A writer.
   *
   * @param sentAll called when the end of the stream was sent
   */
  StreamWriter(Channel channel, ResponseStream stream, Runnable sentAll) {
    this.channel = channel;
    this.stream = stream;
    this.sentAll = sentAll;
    beat = channel.eventLoop().newSucceededFuture(null);
  }

  void begin() {
    stream.begin(this::wake);
    write();
    beatAfter(stream.heartbeat().every().toNanos());
  }

  /**
   * Has it look for more, in a turn of its own: the connection may be in the middle of a write. On
   * any thread.
   */
  void wake() {
    if (isWoken.compareAndSet(false, true)) {
      channel.eventLoop().execute(this::write);
    }
  }

  /** Sends what there is and has room. */
  private void write() {
    isWoken.set(false);
    isCaughtUp = false;
    while (!isCaughtUp && !isOver && channel.isWritable()) {
      isCaughtUp = !writeChunk();
    }
    if (!isOver && stream.isOver()) {
      isOver = true;
      channel
          .write(LastHttpContent.EMPTY_LAST_CONTENT)
          .addListener((Future<Void> written) -> sentAll.run());
    }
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
    channel
        .write(new DefaultHttpContent(chunk))
        .addListener(
            (Future<Void> written) -> {
              if (written.isSuccess()) {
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
    ResponseStream.Heartbeat heartbeat = stream.heartbeat();
    long rest = heartbeat.every().toNanos() - (System.nanoTime() - lastWrite);
    // Room alone is not enough: the flush may have made it, and would have an event cut in two.
    if (rest <= 0 && isCaughtUp && !isOver && channel.isWritable()) {
      lastWrite = System.nanoTime();
      ByteBuf text = channel.alloc().buffer(heartbeat.text().length).writeBytes(heartbeat.text());
      channel.writeAndFlush(new DefaultHttpContent(text));
    }
    beatAfter(rest <= 0 ? heartbeat.every().toNanos() : rest);
  }

  /** Frees what the stream holds: it was sent, or the connection is gone. */
  void close() {
    isOver = true;
    beat.cancel(false);
    if (!isClosed) {
      isClosed = true;
      stream.close();
    }
  }
}
