package io.kringle.transport.tcp.path;

import io.kringle.ring.Id;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Sends this node's {@link Preamble} on a connection that it has dialled, and reads the peer's. It
 * closes the connection if anything else arrives.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
public final class PreambleExchange extends ByteToMessageDecoder {
  private final Optional<Id> ticket;
  private final Preamble own;
  private final Id peer;
  private final BiConsumer<Channel, Preamble> received;

  /**
   * Creates the handler of one connection.
   *
   * @param ticket present if the connection leads to a relay
   * @param received adds the next handlers, which then see the channel become active
   */
  public PreambleExchange(
      Optional<Id> ticket, Preamble own, Id peer, BiConsumer<Channel, Preamble> received) {
    this.ticket = ticket;
    this.own = own;
    this.peer = peer;
    this.received = received;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ticket.ifPresent(id -> ctx.write(new Preamble(Preamble.Kind.TICKET, id).encode()));
    ctx.writeAndFlush(own.encode());
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
    if (in.readableBytes() < Preamble.BYTES) {
      return;
    }
    // Private addresses repeat, so another node may answer, or this node itself.
    Optional<Preamble> other = Preamble.read(in).filter(preamble -> preamble.id().equals(peer));
    if (other.isPresent() && ctx.channel().isActive()) {
      received.accept(ctx.channel(), other.get());
      ctx.fireChannelActive();
      ctx.pipeline().remove(this);
    } else {
      in.skipBytes(in.readableBytes());
      ctx.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
