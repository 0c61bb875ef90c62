package io.kringle.transport.tcp.path;

import io.kringle.transport.nat.Circuit;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Joins the two connections of each circuit at a relay (as in RFC 6062). They move to a thread of
 * their own, so that relayed traffic cannot delay the node. Confined to the node's event loop; the
 * number of circuits is bounded by the tickets that the relay issues.
 */
// Justification: a failed close or move ends in the channel's close future, which is handled.
@SuppressWarnings("FutureReturnValueIgnored")
public final class CircuitSplicer {
  private final EventLoop node;
  private final Supplier<EventLoopGroup> newThread;
  private final Consumer<Circuit> ended;
  private final Map<Circuit, End> waiting = new HashMap<>();
  private @Nullable EventLoopGroup thread;
  private volatile boolean closed;

  private record End(Channel channel, Preamble preamble) {}

  /**
   * Creates a splicer, which starts its thread with the first circuit.
   *
   * @param ended called on the node's event loop, at least once for each circuit
   */
  public CircuitSplicer(
      EventLoop node, Supplier<EventLoopGroup> newThread, Consumer<Circuit> ended) {
    this.node = node;
    this.newThread = newThread;
    this.ended = ended;
  }

  /** Takes over a channel without handlers; {@code preamble} is for the circuit's other end. */
  public void add(Circuit circuit, Channel channel, Preamble preamble) {
    channel.config().setAutoRead(false);
    End first = waiting.remove(circuit);
    End end = new End(channel, preamble);
    if (closed) {
      channel.close();
    } else if (first == null) {
      waiting.put(circuit, end);
      node.schedule(() -> expire(circuit), Circuit.TICKET_LIFETIME.toNanos(), TimeUnit.NANOSECONDS);
    } else {
      first.channel.deregister();
      // One more turn, because a read that this loop has already queued must run here first.
      channel.deregister().addListener(off -> node.execute(() -> move(circuit, first, end)));
    }
  }

  private void expire(Circuit circuit) {
    End alone = waiting.remove(circuit);
    if (alone != null) {
      alone.channel.close();
      ended.accept(circuit);
    }
  }

  private void move(Circuit circuit, End one, End other) {
    if (closed || !one.channel.isOpen() || !other.channel.isOpen()) {
      one.channel.close();
      other.channel.close();
      ended.accept(circuit);
      return;
    }
    if (thread == null) {
      thread = newThread.get();
    }
    EventLoop target = thread.next();
    target.execute(
        () -> {
          target.register(one.channel);
          target.register(other.channel);
          start(circuit, one, other);
          start(circuit, other, one);
          // The circuit counts until both sockets are closed.
          one.channel
              .closeFuture()
              .addListener(
                  down -> other.channel.closeFuture().addListener(both -> report(circuit)));
        });
  }

  private static void start(Circuit circuit, End from, End to) {
    to.channel.writeAndFlush(from.preamble.encode());
    Splice.start(circuit, from.channel, to.channel);
  }

  private void report(Circuit circuit) {
    if (!closed) {
      node.execute(() -> ended.accept(circuit));
    }
  }

  /** Closes all circuits, and ends the thread. */
  public void close() {
    closed = true;
    waiting.values().forEach(end -> end.channel.close());
    waiting.clear();
    if (thread != null) {
      thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
