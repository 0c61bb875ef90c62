package io.kringle.transport.tcp.path;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the bytes between pairs of connections, on a thread of its own, so that the traffic of
 * other nodes cannot delay this one. Confined to the node's event loop.
 */
// Justification: a failed close or move ends in the channel's close future, which is handled.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Splicer {
  private final EventLoop node;
  private final Supplier<EventLoopGroup> newThread;
  private @Nullable EventLoopGroup thread;
  private volatile boolean closed;

  /** Limits the rate of a pair of connections. Called on the splicer's thread. */
  @FunctionalInterface
  public interface Pace {
    /** No limit. */
    Pace UNLIMITED = (bytes, now) -> 0;

    /** Accounts for bytes that were read, and returns how long to stop reading, or 0. */
    long pauseNanos(int bytes, long now);
  }

  /** Creates a splicer, which starts its thread with the first pair. */
  public Splicer(EventLoop node, Supplier<EventLoopGroup> newThread) {
    this.node = node;
    this.newThread = newThread;
  }

  /**
   * Takes over two channels without handlers.
   *
   * @param bufferBytes the bytes that may wait for one channel before the other is no longer read
   * @param greet writes the first bytes, on the splicer's thread; an earlier response could be lost
   * @param ended runs once on the node's event loop, when both channels are closed
   */
  public void join(
      Channel one, Channel other, int bufferBytes, Pace pace, Runnable greet, Runnable ended) {
    one.config().setAutoRead(false);
    other.config().setAutoRead(false);
    Runnable start =
        () -> {
          greet.run();
          Splice.start(pace, bufferBytes, one, other);
          Splice.start(pace, bufferBytes, other, one);
          one.closeFuture().addListener(down -> other.closeFuture().addListener(it -> end(ended)));
        };
    one.deregister();
    // One more turn, because a read that this loop has already queued must run here first.
    other.deregister().addListener(off -> node.execute(() -> move(one, other, start, ended)));
  }

  private void move(Channel one, Channel other, Runnable start, Runnable ended) {
    if (closed || !one.isOpen() || !other.isOpen()) {
      one.close();
      other.close();
      ended.run();
      return;
    }
    if (thread == null) {
      thread = newThread.get();
    }
    EventLoop target = thread.next();
    target.execute(() -> {
      target.register(one);
      target.register(other);
      start.run();
    });
  }

  private void end(Runnable ended) {
    if (!closed) {
      node.execute(ended);
    }
  }

  /** Closes all connections, and ends the thread. */
  public void close() {
    closed = true;
    if (thread != null) {
      thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
