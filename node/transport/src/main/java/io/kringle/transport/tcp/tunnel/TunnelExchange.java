package io.kringle.transport.tcp.tunnel;

import io.kringle.common.io.ConnectionFailures;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.handshake.HandshakeException;
import io.kringle.transport.tcp.path.Preamble;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the node at an address to forward a connection, by sending a {@link TunnelRequest}. Exactly
 * one callback runs, unless the exchange is cancelled first. The caller sets the timeout.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class TunnelExchange extends ByteToMessageDecoder {
  private final TunnelRequest request;
  private final BiConsumer<Channel, Id> accepted;
  private final Consumer<DialFailure> failed;
  private @Nullable Channel channel;
  private boolean isOver;

  /**
   * Prepares an exchange.
   *
   * @param accepted receives the id of the node that has read the request, and adds the next
   *     handlers, which then see the channel become active
   */
  TunnelExchange(
      TunnelRequest request, BiConsumer<Channel, Id> accepted, Consumer<DialFailure> failed) {
    this.request = request;
    this.accepted = accepted;
    this.failed = failed;
  }

  void start(Dialer dialer, Endpoint to) {
    dialer.open(to, this::begin, this::fail);
  }

  private void begin(Channel opened) {
    channel = opened;
    if (isOver) {
      opened.close();
    } else {
      opened.pipeline().addLast(this);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ctx.writeAndFlush(request.encode());
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
    if (isOver) {
      in.skipBytes(in.readableBytes());
    } else if (Preamble.peek(in).filter(Preamble.Kind.ACCEPT::equals).isEmpty()) {
      readRefusal(in);
    } else if (in.readableBytes() >= Preamble.BYTES && ctx.channel().isActive()) {
      isOver = true;
      accepted.accept(ctx.channel(), Preamble.read(in).orElseThrow().id());
      ctx.fireChannelActive();
      ctx.pipeline().remove(this);
    }
  }

  private void readRefusal(ByteBuf in) {
    try {
      Handshake.read(in).map(TunnelExchange::failure).ifPresent(this::fail);
    } catch (HandshakeException noNode) {
      fail(noNode.refusal().reason());
    }
  }

  private static DialFailure failure(Greeting greeting) {
    if (greeting instanceof Greeting.Unreachable verdict) {
      return new DialFailure(verdict.reason(), true);
    }
    return new DialFailure(
        greeting instanceof Greeting.Refusal refusal ? refusal.reason() : "unexpected greeting",
        false);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    super.channelInactive(ctx);
    fail("the connection was closed without a response");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(ConnectionFailures.explain(cause));
  }

  void fail(String reason) {
    fail(new DialFailure(reason, false));
  }

  private void fail(DialFailure failure) {
    if (!isOver) {
      cancel();
      failed.accept(failure);
    }
  }

  boolean isOver() {
    return isOver;
  }

  /** Closes the channel, unless the exchange has ended. */
  void cancel() {
    if (!isOver) {
      isOver = true;
      if (channel != null) {
        channel.close();
      }
    }
  }
}
