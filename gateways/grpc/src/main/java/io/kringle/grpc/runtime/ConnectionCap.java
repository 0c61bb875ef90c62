package io.kringle.grpc.runtime;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.kringle.common.DescriptorShares;
import io.kringle.common.io.AcceptThrottle;
import io.kringle.grpc.GrpcSettings;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections of the gRPC server: two for each neighbour, and up to 256 for other
 * callers. Some peers open a connection for each call and never close it, so a new connection
 * replaces the one that has been idle longest. gRPC cannot close a chosen connection, so this class
 * takes the connections from the listening socket, and follows their calls as a tracer.
 * Thread-safe.
 */
// Justification: nothing can be done about a failed close.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConnectionCap extends ServerStreamTracer.Factory {
  private static final int OTHER_CALLERS = 256;

  /** A scan dials at its rate, and waits up to one health interval for each address. */
  private static final int SCAN_CONNECTIONS =
      (int) GrpcSettings.HEALTH_INTERVAL.toSeconds() * GrpcSettings.SCAN_RATE;

  private record Ends(@Nullable SocketAddress local, @Nullable SocketAddress remote) {}

  private static final class Usage {
    final Channel channel;
    int calls;

    /** False until the first call has ended: a new connection is about to carry a call. */
    boolean isIdle;

    Usage(Channel channel) {
      this.channel = channel;
    }
  }

  private final int max;

  /** At most {@code max}, least recently used first. Guarded by this. */
  private final Map<Ends, Usage> open = new LinkedHashMap<>(16, 0.75f, true);

  /** Throws {@link IllegalArgumentException} if the process has too few file descriptors. */
  ConnectionCap(GrpcSettings settings) {
    int ofNeighbours = 2 * settings.maxNeighbours();
    int dialled = ofNeighbours + (settings.scan().isPresent() ? SCAN_CONNECTIONS : 0);
    max = DescriptorShares.GRPC.fit(dialled + ofNeighbours + OTHER_CALLERS) - dialled;
    if (max < ofNeighbours) {
      throw new IllegalArgumentException(
          "this process may open only %d files and connections: lower kringle.grpc.max-neighbours, or %s"
              .formatted(
                  DescriptorShares.limit(),
                  DescriptorShares.advice(DescriptorShares.GRPC.limitFor(dialled + ofNeighbours))));
    }
  }

  /** Returns a listening socket whose connections count against the limit. */
  ServerChannel newServerChannel() {
    ServerChannel server = new NioServerSocketChannel();
    AcceptThrottle throttle = new AcceptThrottle(max, server.config()::setAutoRead);
    server
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                Channel channel = (Channel) accepted;
                Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
                Usage usage = new Usage(channel);
                throttle.opened();
                add(ends, usage).ifPresent(ConnectionCap::close);
                ctx.fireChannelRead(channel);
                channel.closeFuture().addListener(closed -> remove(ends, usage));
                channel.closeFuture().addListener(closed -> throttle.closed());
              }
            });
    return server;
  }

  /** Returns the connection that has to make room; if none is idle, the least recently used. */
  private synchronized Optional<Channel> add(Ends ends, Usage usage) {
    Optional<Channel> evicted = Optional.empty();
    if (open.size() >= max) {
      Map.Entry<Ends, Usage> entry =
          open.entrySet().stream()
              .filter(each -> each.getValue().isIdle)
              .findFirst()
              .orElseGet(() -> open.entrySet().iterator().next());
      evicted = Optional.of(entry.getValue().channel);
      open.remove(entry.getKey());
    }
    open.put(ends, usage);
    return evicted;
  }

  private synchronized void remove(Ends ends, Usage usage) {
    open.remove(ends, usage);
  }

  private synchronized void count(Ends ends, int calls) {
    Usage usage = open.get(ends);
    if (usage != null) {
      usage.calls += calls;
      usage.isIdle = usage.calls == 0;
    }
  }

  /** The first close sends a GOAWAY, but would wait for as long as the caller keeps a call open. */
  private static void close(Channel channel) {
    channel
        .eventLoop()
        .execute(() -> {
          channel.close();
          channel.unsafe().close(channel.newPromise());
        });
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new ServerStreamTracer() {
      // Guarded by this, like the field below.
      private @Nullable Ends ends;

      private boolean isClosed;

      @Override
      public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
        if (!isClosed) {
          ends =
              new Ends(
                  call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                  call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
          count(ends, 1);
        }
      }

      @Override
      public synchronized void streamClosed(Status status) {
        isClosed = true;
        if (ends != null) {
          count(ends, -1);
        }
      }
    };
  }
}
