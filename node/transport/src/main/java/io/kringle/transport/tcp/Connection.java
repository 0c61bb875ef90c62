package io.kringle.transport.tcp;

import io.kringle.codec.GoAway;
import io.kringle.codec.LivenessReply;
import io.kringle.common.access.Grant;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.common.io.Logs;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links.SecureMessage;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.path.PathMonitor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One TCP connection to a peer: a handshake ({@link HandshakeHandler}), then frames. */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class Connection extends ByteToMessageDecoder {
  private static final Logger log = Logs.get(Connection.class);

  /** The state of a connection; it only moves down this list. */
  private enum Phase {
    GREETING,
    /** The peer's hello has arrived; the dial-back or the duplicate check is running. */
    VERIFYING,
    OPEN,
    RETIRING,
    /** An open side connection: its bytes are left for the handler that replaces this one. */
    HANDED_OVER,
    FAILED
  }

  private final TransportContext context;

  private final Optional<Endpoint> dialled;
  private final long begun = System.nanoTime();
  final HandshakeHandler handshake;
  final ConnectionActivity activity = new ConnectionActivity(begun);

  final PathMonitor path = new PathMonitor();

  private ConnectionListener listener;
  private Phase phase = Phase.GREETING;
  private @Nullable Channel channel;
  private @Nullable Hello remote;
  private @Nullable Peer peer;
  private @Nullable DialOrder order;
  private boolean reported;
  private ConnectionEnd end = new ConnectionEnd.Broken(ConnectionFailures.CLOSED);
  private boolean closedGracefully;
  private long retiredAt;

  private Connection(
      TransportContext context,
      ConnectionListener listener,
      Optional<Endpoint> dialled,
      Optional<Id> wanted,
      int dial) {
    this.context = context;
    this.listener = listener;
    this.dialled = dialled;
    this.handshake = new HandshakeHandler(context, this, wanted, dial);
  }

  static Connection accepted(TransportContext context, ConnectionListener listener) {
    return new Connection(context, listener, Optional.empty(), Optional.empty(), 0);
  }

  static Connection dialled(
      TransportContext context,
      ConnectionListener listener,
      Endpoint to,
      Optional<Id> wanted,
      int dial) {
    return new Connection(context, listener, Optional.of(to), wanted, dial);
  }

  boolean isGreeting() {
    return phase == Phase.GREETING || phase == Phase.VERIFYING;
  }

  /** Whether this connection is closing gracefully. */
  boolean isRetiring() {
    return phase == Phase.RETIRING;
  }

  boolean isOpen() {
    return phase == Phase.OPEN;
  }

  boolean isDialled() {
    return dialled.isPresent();
  }

  Optional<Endpoint> dialledEndpoint() {
    return dialled;
  }

  /** Returns why this connection has ended, or is about to. */
  ConnectionEnd end() {
    return end;
  }

  /** Whether the peer's hello named this node's ring. */
  boolean isOfOwnRing() {
    return hello().ring().equals(context.ring().ringId());
  }

  /** Whether this node needs relays, but its hello named no ring, so the peer would refuse it. */
  boolean hidesRing() {
    return !context.self().endpoint().isDialable() && !handshake.hasNamedRing();
  }

  /** Whether both sides have sent a {@link GoAway}, so that no message was lost. */
  boolean closedGracefully() {
    return closedGracefully;
  }

  /** Returns the remote node; only after the handshake. */
  Peer peer() {
    return Objects.requireNonNull(peer, "the peer's handshake has not arrived yet");
  }

  /** The address of the dialling node; empty if that is this node, is hidden, or is gone. */
  Optional<InetAddress> remote() {
    return isDialled() || path.isRelayed() ? Optional.empty() : otherEnd();
  }

  /** Returns the remote address; empty if the channel is closed. */
  Optional<InetAddress> otherEnd() {
    return channel().remoteAddress() instanceof InetSocketAddress end
        ? Optional.of(end.getAddress())
        : Optional.empty();
  }

  long session() {
    return hello().session();
  }

  Hello hello() {
    return Objects.requireNonNull(remote, "the peer's handshake has not arrived yet");
  }

  Channel channel() {
    return Objects.requireNonNull(channel, "not connected yet");
  }

  boolean isHandshakeComplete() {
    return remote != null;
  }

  /** Whether to keep this open connection rather than {@code other}. A relayed one loses. */
  boolean isPreferredTo(Connection other) {
    return path.isRelayed() == other.path.isRelayed()
        ? Objects.requireNonNull(order).beats(Objects.requireNonNull(other.order))
        : !path.isRelayed();
  }

  /** Returns true on the first call only, so that a loss is reported once. */
  boolean reportOnce() {
    boolean first = !reported;
    reported = true;
    return first;
  }

  ConnectionListener listener() {
    return listener;
  }

  void divertToSide() {
    listener = listener.divertToSide(this);
  }

  /** Returns the permissions of the peer, which never change on one connection. */
  Grant grant() {
    return handshake.tokens.grant();
  }

  /** Whether the peer was admitted with an access token that has since ended. */
  boolean isTokenInvalid() {
    return isHandshakeComplete() && handshake.tokens.isInvalid();
  }

  /** Whether {@link SecureMessage}s may use this connection. */
  boolean isSecure() {
    return handshake.proof.proves(hello().id());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx.channel();
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (phase == Phase.FAILED) {
      ctx.close();
    } else {
      handshake.begin();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (event instanceof SslHandshakeCompletionEvent secured && phase == Phase.GREETING) {
      handshake.secured(secured);
    }
    super.userEventTriggered(ctx, event);
  }

  /** Suspends reading until the peer is verified. */
  void beginVerification() {
    phase = Phase.VERIFYING;
    channel().config().setAutoRead(false);
  }

  boolean isVerifying() {
    return phase == Phase.VERIFYING && channel().isActive();
  }

  /** Completes the handshake. Frames may have arrived during the verification. */
  void open(Hello hello, DialOrder dialOrder) {
    boolean wasVerifying = phase == Phase.VERIFYING;
    remote = hello;
    peer = hello.peer();
    order = dialOrder;
    phase = handshake.side().isPresent() ? Phase.HANDED_OVER : Phase.OPEN;
    activity.opened();
    if (isOpen() && peer().isClient()) {
      Sockets.readOncePerIteration(channel());
    }
    if (isOpen()
        && context.mayCrossNat(peer())
        && (hello.features() & Handshake.KEEPS_ALIVE) != 0) {
      path.watch();
    }
    listener.opened(this);
    if (wasVerifying && handshake.side().isEmpty()) {
      channel().config().setAutoRead(true);
      Encryption.readAgain(channel());
    }
  }

  /** Stops reading. The channel closes by itself, or at the handshake timeout. */
  void markEnded(ConnectionEnd cause) {
    phase = Phase.FAILED;
    end = cause;
  }

  String remoteAddress() {
    return dialled
        .map(Endpoint::toString)
        .orElseGet(() -> String.valueOf(channel().remoteAddress()));
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
    if (phase == Phase.GREETING && !handshake.read(in)) {
      return;
    }
    while (in.readableBytes() >= FrameQueue.HEADER
        && (phase == Phase.OPEN || phase == Phase.RETIRING)) {
      int length = in.getInt(in.readerIndex());
      if (length == FrameQueue.PING_REQUEST && path.isWatched()) {
        in.skipBytes(FrameQueue.HEADER);
        pingRead(true);
      } else if (length < 0 || length > context.config().limits().maxFrameBytes()) {
        fail("the peer's message is too large: " + Integer.toUnsignedString(length) + " bytes");
      } else if (in.readableBytes() - FrameQueue.HEADER < length) {
        return;
      } else {
        in.skipBytes(FrameQueue.HEADER);
        frame(in, length);
      }
    }
    if (phase == Phase.FAILED) {
      in.skipBytes(in.readableBytes());
    }
  }

  private void frame(ByteBuf in, int length) {
    if (length == FrameQueue.PING) {
      pingRead(false);
      return;
    }
    context.counters().bytesIn += FrameQueue.HEADER + length;
    activity.frameRead(true);
    context.counters().framesIn++;
    byte[] bytes = context.scratch().ofLength(length);
    in.readBytes(bytes, 0, length);
    Message message;
    try {
      message = context.codec().decodeSent(bytes, 0, length);
    } catch (MalformedMessageException malformed) {
      context.counters().malformed++;
      fail("the peer sent a malformed message: " + malformed.getMessage());
      return;
    }
    received(message, length);
  }

  private void pingRead(boolean isRequest) {
    context.counters().bytesIn += FrameQueue.HEADER;
    activity.frameRead(false);
    if (path.pingRead(isRequest)) {
      ping(FrameQueue.PING);
    }
  }

  private void received(Message message, int bytes) {
    if (message instanceof GoAway) {
      onGoAway();
    } else if (!(message instanceof SecureMessage) || isSecure()) {
      if (message instanceof LivenessReply) {
        path.probeAnswered(System.nanoTime());
      } else if (message instanceof SecureMessage) {
        path.measure();
      }
      listener.received(peer(), grant(), message, bytes);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
    path.read();
    activity.readComplete(actualReadableBytes(), System.nanoTime());
    super.channelReadComplete(ctx);
  }

  /** Writes all of {@code queue}; {@code done} runs when the bytes are written or lost. */
  void write(FrameQueue queue, Runnable done) {
    activity.writing(queue.bytes(), System.nanoTime());
    path.wrote();
    queue.writeTo(
        channel(),
        () -> {
          activity.written();
          done.run();
        });
  }

  private void ping(int header) {
    activity.pinging();
    channel()
        .writeAndFlush(
            Unpooled.buffer(FrameQueue.HEADER).writeInt(header), channel().voidPromise());
  }

  /** Sends a {@link GoAway} as the last message, and reads until the peer's arrives. */
  void retire() {
    if (phase == Phase.OPEN) {
      phase = Phase.RETIRING;
      retiredAt = System.nanoTime();
      sendNow(new GoAway());
    }
  }

  /**
   * The side that sent its GoAway first closes, since it has now read everything. When a watched
   * path is replaced, both send at once, so each confirms with a second GoAway that it has read
   * all.
   */
  private void onGoAway() {
    boolean isFirst = !closedGracefully;
    closedGracefully = true;
    if (phase == Phase.OPEN) {
      listener.goAwayReceived(this);
    } else if (!isFirst || !path.isWatched()) {
      fail("closed gracefully");
    }
    if (isFirst && path.isWatched()) {
      sendNow(new GoAway());
    }
  }

  /** Writes a message that bypasses the send queue. */
  void sendNow(Message message) {
    sendNow(context.codec().encode(message));
  }

  /** Writes an encoded message that bypasses the send queue. */
  void sendNow(byte[] bytes) {
    ByteBuf frame = Unpooled.buffer().writeInt(bytes.length).writeBytes(bytes);
    channel().writeAndFlush(frame, channel().voidPromise());
  }

  void fail(String cause) {
    if (phase != Phase.FAILED) {
      phase = Phase.FAILED;
      end = new ConnectionEnd.Broken(cause);
    }
    if (channel != null) {
      if (path.isWatched() && channel.isOpen()) {
        // A reset frees the four-tuple at once, for the next dial from the listening port.
        channel.config().setOption(ChannelOption.SO_LINGER, 0);
      }
      channel.close();
    }
  }

  /** Closes after all written data has been sent. */
  void finish() {
    if (isGreeting()) {
      fail("shutting down");
    } else {
      phase = Phase.FAILED;
      channel()
          .writeAndFlush(Unpooled.EMPTY_BUFFER)
          .addListener(written -> ((DuplexChannel) channel()).shutdownOutput());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    super.channelInactive(ctx);
    if (isGreeting()) {
      end = new ConnectionEnd.Broken(ConnectionFailures.CLOSED);
    }
    phase = Phase.FAILED;
    listener.closed(this);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    log.debug("connection with {} failed", remoteAddress(), cause);
    fail(ConnectionFailures.explain(cause));
  }

  /** Checks the timeouts; called several times within the shortest one. */
  void tick(long now) {
    TcpConfig.Timeouts timeouts = context.config().timeouts();
    if (channel == null) {
      return;
    }
    if (phase == Phase.FAILED && ConnectionActivity.isOver(begun, timeouts.handshake(), now)) {
      channel.close();
    } else if (isTokenInvalid()) {
      fail("its access token has expired or was revoked");
    } else if (isGreeting() && ConnectionActivity.isOver(begun, timeouts.handshake(), now)) {
      handshake.refuse("no handshake within " + timeouts.handshake().toMillis() + " ms");
      fail(end.reason());
    } else if (phase == Phase.RETIRING
        && !activity.mayBeDraining(retiredAt, now)
        && ConnectionActivity.isOver(
            retiredAt, path.isWatched() ? timeouts.stalled() : timeouts.handshake(), now)) {
      fail("the connection did not close gracefully in time");
    } else if (isOpen() || (isRetiring() && activity.mayBeDraining(retiredAt, now))) {
      tickOpen(timeouts, now);
    }
  }

  private void tickOpen(TcpConfig.Timeouts timeouts, long now) {
    Optional<String> failure = activity.failure(channel(), timeouts, path.isWatched(), now);
    if (handshake.proof.isInvalid()) {
      fail("its certificate has expired, was revoked, or is no longer trusted");
    } else if (failure.isPresent()) {
      fail(failure.get());
    } else if (!path.isWatched() && activity.needsPing(timeouts.ping(), now)) {
      ping(FrameQueue.PING);
    }
  }

  /** Keeps a watched path alive, or gives it up; called every {@link PathMonitor#TICK}. */
  void watchPath(Duration timeout) {
    if (!path.isWatched() || phase == Phase.FAILED) {
      return;
    }
    PathMonitor.Action action = path.tick(timeout, isRetiring());
    if (action == PathMonitor.Action.GIVE_UP) {
      fail("the path is dead: nothing has arrived for " + timeout.toMillis() + " ms");
    } else if (action != PathMonitor.Action.NONE) {
      ping(action == PathMonitor.Action.PING ? FrameQueue.PING : FrameQueue.PING_REQUEST);
    }
  }
}
