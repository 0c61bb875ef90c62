package io.kringle.ring.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.tcp.Greeting.Unreachable;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NetUtil;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Creates the channels that match the event loop: epoll or NIO. */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class Sockets {
  private final EventLoop loop;
  private final Encryption encryption;
  private final boolean epoll;
  private final int connectMillis;

  Sockets(EventLoop loop, TcpConfig.Timeouts timeouts, Encryption encryption) {
    this.loop = loop;
    this.encryption = encryption;
    this.epoll = loop.parent() instanceof EpollEventLoopGroup;
    this.connectMillis = Math.toIntExact(timeouts.connect().toMillis());
  }

  /**
   * Binds the server socket.
   *
   * @param isWelcome filters by remote address; rejected connections are closed before any work
   * @param accept creates the handler of a new connection
   */
  ChannelFuture listen(
      Endpoint at, Predicate<InetAddress> isWelcome, Supplier<? extends ChannelHandler> accept) {
    return new ServerBootstrap()
        .group(loop, loop)
        .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .handler(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                Channel channel = (Channel) accepted;
                if (channel.remoteAddress() instanceof InetSocketAddress from
                    && !isWelcome.test(from.getAddress())) {
                  channel.unsafe().closeForcibly();
                } else {
                  ctx.fireChannelRead(accepted);
                }
              }
            })
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                encryption.accept(channel, accept.get());
              }
            })
        .bind(at.host(), at.port());
  }

  /** A failure to connect; {@code isRefused} if the host is up and nothing listens on the port. */
  record ConnectFailure(boolean isRefused, String reason) {
    static ConnectFailure by(Throwable cause) {
      boolean isRefused =
          cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
      return new ConnectFailure(isRefused, "cannot connect: " + cause.getMessage());
    }

    Unreachable asVerdict() {
      return new Unreachable(isRefused, reason);
    }
  }

  /** Connects, and reports a failure to {@code failed}. */
  void connect(Endpoint to, ChannelHandler handler, Consumer<ConnectFailure> failed) {
    if (!to.isDialable()) {
      loop.execute(
          () -> failed.accept(new ConnectFailure(false, "the node accepts no connections")));
    } else if (NetUtil.isValidIpV4Address(to.host()) || NetUtil.isValidIpV6Address(to.host())) {
      connect(new InetSocketAddress(to.host(), to.port()), to, handler, failed);
    } else {
      resolve(to).thenAcceptAsync(address -> connect(address, to, handler, failed), loop);
    }
  }

  /** Resolves a host name off the event loop, since that may block. */
  private static CompletableFuture<InetSocketAddress> resolve(Endpoint endpoint) {
    return CompletableFuture.supplyAsync(
        () -> new InetSocketAddress(endpoint.host(), endpoint.port()));
  }

  private void connect(
      InetSocketAddress address,
      Endpoint to,
      ChannelHandler handler,
      Consumer<ConnectFailure> failed) {
    if (address.isUnresolved()) {
      failed.accept(new ConnectFailure(false, "unknown host: " + to.host()));
      return;
    }
    new Bootstrap()
        .group(loop)
        .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                encryption.dial(channel, to, handler);
              }
            })
        .connect(address)
        .addListener(
            connected -> {
              if (!connected.isSuccess()) {
                failed.accept(ConnectFailure.by(connected.cause()));
              }
            });
  }
}
