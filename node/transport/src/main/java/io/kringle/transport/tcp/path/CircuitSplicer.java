package io.kringle.transport.tcp.path;

import io.kringle.transport.nat.Circuit;
import io.kringle.transport.nat.RelayConfig;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Joins the connections of two nodes at a relay, so that they can talk (as in RFC 6062). Confined
 * to the node's event loop; the number of circuits is bounded by the tickets that the relay issues.
 */
// Justification: a failed close or move ends in the channel's close future, which is handled.
@SuppressWarnings("FutureReturnValueIgnored")
public final class CircuitSplicer {
  private final EventLoop node;
  private final Splicer splicer;
  private final Consumer<Circuit> ended;
  private final Map<Circuit, End> waiting = new HashMap<>();
  private boolean closed;

  private record End(Channel channel, Preamble preamble) {}

  /**
   * Creates the splicer of a relay.
   *
   * @param ended called on the node's event loop, at least once for each circuit
   */
  public CircuitSplicer(EventLoop node, Splicer splicer, Consumer<Circuit> ended) {
    this.node = node;
    this.splicer = splicer;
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
      Runnable greet =
          () -> {
            first.channel.writeAndFlush(preamble.encode());
            channel.writeAndFlush(first.preamble.encode());
          };
      splicer.join(
          first.channel,
          channel,
          RelayConfig.BUFFER_BYTES,
          circuit::pauseNanos,
          greet,
          () -> ended.accept(circuit));
    }
  }

  private void expire(Circuit circuit) {
    End alone = waiting.remove(circuit);
    if (alone != null) {
      alone.channel.close();
      ended.accept(circuit);
    }
  }

  /** Closes the circuits that wait for their second end. */
  public void close() {
    closed = true;
    waiting.values().forEach(end -> end.channel.close());
    waiting.clear();
  }
}
