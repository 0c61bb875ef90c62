package io.kringle.http.server;

import io.kringle.common.io.ClientNetwork;
import io.kringle.spi.InternalThread;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** An HTTP/1.1 server (RFC 9112) with one thread per processor, up to four. Thread-safe. */
// Justification: even a failed close closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HttpServer {
  private static final int MAX_THREADS = 4;
  private static final int BACKLOG = 1_024;

  final RequestHandler handler;
  final ConnectionLimits limits;
  private final Optional<Tls> tls;
  private final EventLoopGroup threads;
  final ResponseMemory memory;
  final ConnectionTable<HttpConnection> connections;
  private final CompletableFuture<Channel> listening = new CompletableFuture<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final AtomicBoolean isStopRequested = new AtomicBoolean();
  private volatile boolean isStopping;

  /** Keeps the callbacks of the routes on the node's event loop, in the order of the results. */
  private static final class ServerThread extends FastThreadLocalThread implements InternalThread {
    ServerThread(Runnable task, String name) {
      super(task, name);
    }
  }

  private HttpServer(RequestHandler handler, ConnectionLimits limits, Optional<Tls> tls) {
    this.handler = handler;
    this.limits = limits;
    this.tls = tls;
    memory = new ResponseMemory(limits.responseBytes());
    connections = new ConnectionTable<>(limits.connections());
    int count = Math.min(MAX_THREADS, NettyRuntime.availableProcessors());
    DefaultThreadFactory factory =
        new DefaultThreadFactory("kringle-http", true) {
          @Override
          protected Thread newThread(Runnable task, String name) {
            return new ServerThread(task, name);
          }
        };
    threads =
        new MultiThreadIoEventLoopGroup(
            count,
            factory,
            Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  /**
   * Starts a server, with plain HTTP if {@code tls} is empty. The result completes when it listens.
   */
  public static CompletionStage<HttpServer> start(
      InetSocketAddress at, ConnectionLimits limits, Optional<Tls> tls, RequestHandler handler) {
    HttpServer server = new HttpServer(handler, limits, tls);
    Class<? extends ServerChannel> type =
        Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    new ServerBootstrap()
        .group(server.threads)
        .channel(type)
        .option(ChannelOption.SO_BACKLOG, BACKLOG)
        .childOption(ChannelOption.TCP_NODELAY, true)
        // The allocator of the transport. A second one would keep memory of its own.
        .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .handler(new ThrottledAccepts(limits.connections() + 2L * ConnectionTable.GRACE))
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                server.opened(channel);
              }
            })
        .bind(at)
        .addListener((ChannelFuture bound) -> {
          if (bound.isSuccess()) {
            server.listening.complete(bound.channel());
          } else {
            server.listening.completeExceptionally(bound.cause());
            server.endThreads();
          }
        });
    return server.listening.thenApply(channel -> server);
  }

  private void opened(Channel channel) {
    InetAddress from = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    RequestDecoder decoder = new RequestDecoder();
    HttpConnection connection = new HttpConnection(this, channel, from, decoder);
    tls.ifPresent(secure -> channel.pipeline().addLast(secure.first()));
    channel
        .pipeline()
        .addLast(
            new ProtocolSniffer(Optional.empty()), decoder, new HttpResponseEncoder(), connection);
    connections.add(connection, ClientNetwork.of(from)).ifPresent(HttpConnection::close);
    if (isStopping) {
      connection.end();
    }
  }

  void closed(HttpConnection connection) {
    connections.remove(connection);
    endWhenAllClosed();
  }

  public int openConnections() {
    return connections.size();
  }

  /** Returns the number of connections that were closed to admit others, since the start. */
  public long evictedConnections() {
    return connections.evicted();
  }

  /** Returns the bound address, with the actual port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listening.join().localAddress();
  }

  /**
   * Closes the port, and each connection after its current response. Idempotent.
   *
   * @param timeout after which the remaining connections are closed immediately
   * @return completes when all connections are closed
   */
  public CompletionStage<Void> stop(Duration timeout) {
    if (isStopRequested.compareAndSet(false, true)) {
      Channel port = listening.join();
      port.eventLoop().execute(() -> port.close().addListener(closed -> drain(timeout)));
    }
    return stopped;
  }

  /** Once {@code isStopping} is set the threads may end at any moment, and take no more tasks. */
  private void drain(Duration timeout) {
    threads
        .next()
        .schedule(
            () -> connections.all().forEach(HttpConnection::close),
            timeout.toMillis(),
            TimeUnit.MILLISECONDS);
    isStopping = true;
    connections.all().forEach(HttpConnection::end);
    endWhenAllClosed();
  }

  private void endWhenAllClosed() {
    if (isStopping && connections.size() == 0) {
      endThreads();
    }
  }

  private void endThreads() {
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).addListener(ended -> stopped.complete(null));
  }
}
