package io.kringle.transport.tcp;

import io.kringle.common.io.ConnectionFailures;
import io.kringle.ring.Endpoint;
import io.kringle.transport.dns.NameLookups;
import io.kringle.transport.tcp.handshake.Greeting.Unreachable;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.NetUtil;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Creates the channels that match the event loop: epoll or NIO. */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class Sockets {
  /** Each allocator in use keeps memory of its own, so the node names one everywhere. */
  static final ByteBufAllocator ALLOCATOR = PooledByteBufAllocator.DEFAULT;

  private static final int PORT_RETRIES = 3;
  private static final long PORT_RETRY_MILLIS = 20;

  /**
   * Netty's own option does not apply to dialled epoll channels. Linux: SOL_SOCKET 1, option 15.
   */
  private static final ChannelOption<Integer> EPOLL_REUSE_PORT =
      new IntegerUnixChannelOption("reuse-port", 1, 15);

  private final EventLoop loop;
  final Encryption encryption;
  private final boolean epoll;
  private final int connectMillis;
  private @Nullable InetSocketAddress listening;
  private boolean sharesPort;

  /** Whether a dial uses the listening port, whose mapping in a NAT the members then observe. */
  enum From {
    ANY,
    /** Any other port will do if that one already has a connection to the address. */
    PREFERRED,
    REQUIRED
  }

  Sockets(EventLoop loop, TcpConfig.Timeouts timeouts, Encryption encryption) {
    this.loop = loop;
    this.encryption = encryption;
    this.epoll = loop instanceof IoEventLoop io && io.isIoType(EpollIoHandler.class);
    this.connectMillis = Math.toIntExact(timeouts.connect().toMillis());
  }

  static EventLoopGroup eventLoops(boolean epoll, int threads, ThreadFactory factory) {
    return new MultiThreadIoEventLoopGroup(
        threads, factory, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  /**
   * Binds the server socket.
   *
   * @param isWelcome filters by remote address; rejected connections are closed before any work
   * @param accept adds the handlers of a new connection
   */
  ChannelFuture listen(
      InetSocketAddress at, Predicate<InetAddress> isWelcome, Consumer<Channel> accept) {
    return new ServerBootstrap()
        .group(loop, loop)
        .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.ALLOCATOR, ALLOCATOR)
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
        .childHandler(initializer(accept))
        .bind(at);
  }

  /**
   * Notes the server socket, and lets dials share its port if {@code shared}. The option is set
   * after the bind, so that the bind of a second process on the same port still fails.
   */
  void listening(Channel server, boolean shared) {
    listening = (InetSocketAddress) server.localAddress();
    sharesPort = shared && reusePort(server);
  }

  private boolean reusePort(Channel channel) {
    return epoll
        ? channel.config().setOption(EPOLL_REUSE_PORT, 1)
        : channel.config().setOption(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
  }

  /** Whether dials should use the listening port, but this one did not. */
  boolean missedListeningPort(Channel dialled) {
    return sharesPort
        && dialled.localAddress() instanceof InetSocketAddress local
        && local.getPort() != Objects.requireNonNull(listening).getPort();
  }

  /** Creates another event loop to which the channels can move. */
  EventLoopGroup newLoop(ThreadFactory factory) {
    return eventLoops(epoll, 1, factory);
  }

  /** Returns the addresses at which the server socket listens, IPv4 first. */
  List<Endpoint> localAddresses() {
    InetSocketAddress bound = Objects.requireNonNull(listening);
    if (!bound.getAddress().isAnyLocalAddress()) {
      return List.of(endpoint(bound.getAddress(), bound.getPort()));
    }
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLinkLocalAddress())
          .sorted(
              Comparator.comparing(InetAddress::isLoopbackAddress)
                  .thenComparing(address -> !(address instanceof Inet4Address)))
          .filter(address -> !address.isLoopbackAddress() || address instanceof Inet4Address)
          .map(address -> endpoint(address, bound.getPort()))
          .toList();
    } catch (SocketException noInterface) {
      return List.of();
    }
  }

  static Optional<Endpoint> remote(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress end
        ? Optional.of(endpoint(end.getAddress(), end.getPort()))
        : Optional.empty();
  }

  private static Endpoint endpoint(InetAddress address, int port) {
    return new Endpoint(NetUtil.toAddressString(address), port);
  }

  /** A failure to connect; {@code isRefused} if the host is up and nothing listens on the port. */
  record ConnectFailure(boolean isRefused, String reason) {
    static ConnectFailure by(Throwable cause) {
      boolean isRefused =
          cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
      return new ConnectFailure(isRefused, ConnectionFailures.explain(cause));
    }

    Unreachable asVerdict() {
      return new Unreachable(isRefused, reason);
    }
  }

  /** Connects from any port, and reports a failure to {@code failed}. */
  void connect(Endpoint to, ChannelHandler handler, Consumer<ConnectFailure> failed) {
    open(to, From.ANY, channel -> encryption.dial(channel, to, false, handler), failed);
  }

  /** Connects; {@code init} adds the handlers, at most once. */
  void open(Endpoint to, From from, Consumer<Channel> init, Consumer<ConnectFailure> failed) {
    Dial dial = new Dial(sharesPort ? from : From.ANY, init, failed);
    if (!to.isDialable()) {
      loop.execute(
          () -> failed.accept(new ConnectFailure(false, "the node accepts no connections")));
    } else {
      resolve(
          to,
          address -> connect(address, dial, 0),
          reason -> failed.accept(new ConnectFailure(false, reason)));
    }
  }

  /**
   * Finds the preferred address of an endpoint, and passes it on at once if the host is one. A name
   * is looked up each time, off the event loop, on which the outcome is then reported.
   */
  void resolve(Endpoint at, Consumer<InetSocketAddress> found, Consumer<String> failed) {
    if (at.isAddress() || at.isWildcard()) {
      found.accept(new InetSocketAddress(at.host(), at.port()));
      return;
    }
    NameLookups.SYSTEM
        .lookUp(at.host())
        .thenAcceptAsync(
            answer ->
                answer.ifOkOrElse(
                    all -> found.accept(new InetSocketAddress(all.get(0), at.port())),
                    unknown -> failed.accept(unknown.message())),
            loop);
  }

  private record Dial(From from, Consumer<Channel> init, Consumer<ConnectFailure> failed) {
    void report(ChannelFuture connected) {
      if (!connected.isSuccess()) {
        failed.accept(ConnectFailure.by(connected.cause()));
      }
    }
  }

  private void connect(InetSocketAddress address, Dial dial, int retries) {
    if (address.isUnresolved()) {
      dial.failed.accept(new ConnectFailure(false, ConnectionFailures.UNKNOWN_HOST));
    } else if (dial.from == From.ANY || retries > PORT_RETRIES) {
      bootstrap(dial.init).connect(address).addListener((ChannelFuture done) -> dial.report(done));
    } else {
      connectFromListeningPort(address, dial, retries);
    }
  }

  /**
   * The system refuses at once if the four-tuple is in use, also by a connection that is still
   * closing. So the handlers are added only after that check.
   */
  private void connectFromListeningPort(InetSocketAddress address, Dial dial, int retries) {
    ChannelFuture registered =
        bootstrap(this::reusePort).option(ChannelOption.SO_REUSEADDR, true).register();

    Channel channel = registered.channel();
    ChannelFuture connected =
        registered.isSuccess() ? channel.connect(address, listening) : registered;
    if (connected.cause() == null) {
      dial.init.accept(channel);
      if (connected.isDone()) {
        channel.pipeline().fireChannelActive();
      }
      connected
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
          .addListener(done -> dial.report(connected));
      return;
    }
    channel.close();
    if (dial.from == From.REQUIRED) {
      dial.report(connected);
    } else {
      loop.schedule(
          () -> connect(address, dial, retries + 1), PORT_RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private Bootstrap bootstrap(Consumer<Channel> init) {
    return new Bootstrap()
        .group(loop)
        .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.ALLOCATOR, ALLOCATOR)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
        .handler(initializer(init));
  }

  private static ChannelHandler initializer(Consumer<Channel> init) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel channel) {
        init.accept(channel);
      }
    };
  }

  /**
   * Limits a channel to one read, of at most 64 KiB, in each iteration of the event loop. A node
   * that has fallen behind its clients would otherwise start ever more requests before it hears its
   * followers again, and so finish none in time. The others wait in the socket instead.
   */
  static void readOncePerIteration(Channel channel) {
    if (channel.config().getRecvByteBufAllocator()
        instanceof MaxMessagesRecvByteBufAllocator allocator) {
      allocator.maxMessagesPerRead(1);
    }
  }
}
