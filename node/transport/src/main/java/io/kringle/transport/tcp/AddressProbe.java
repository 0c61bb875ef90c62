package io.kringle.transport.tcp;

import io.kringle.common.io.ConnectionFailures;
import io.kringle.ring.Endpoint;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Greeting.Hello;
import io.kringle.transport.tcp.handshake.Greeting.Refusal;
import io.kringle.transport.tcp.handshake.Greeting.Unreachable;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.handshake.HandshakeException;
import io.kringle.transport.tcp.handshake.PeerProof;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that this node is reachable at its advertised address, by connecting to that address
 * itself. The probe sends the node's own hello. Only the process that created the hello knows its
 * session, and refuses it as {@linkplain TransportContext#ITSELF its own}; any other node refuses
 * it as {@linkplain TransportContext#NOT_MEANT misdirected}. So neither side keeps a connection.
 */
// Justification: a failed write closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class AddressProbe extends ByteToMessageDecoder {
  private final Hello hello;
  private final PeerProof proof;
  private final Consumer<Optional<Unreachable>> outcome;
  private @Nullable ChannelHandlerContext open;
  private boolean over;

  private AddressProbe(Hello hello, PeerProof proof, Consumer<Optional<Unreachable>> outcome) {
    this.proof = proof;
    this.hello = hello;
    this.outcome = outcome;
  }

  /** Probes an address. {@code outcome} is called once, with empty if the node listens there. */
  static void start(
      TransportContext context,
      Sockets sockets,
      Hello hello,
      Endpoint to,
      Consumer<Optional<Unreachable>> outcome) {
    AddressProbe probe = new AddressProbe(hello, new PeerProof(context.authenticator()), outcome);
    long timeout = context.config().timeouts().duplicateCheck().toMillis();
    context.loop().schedule(() -> probe.failed(false, "timed out"), timeout, TimeUnit.MILLISECONDS);
    sockets.connect(to, probe, reason -> probe.end(Optional.of(reason.asVerdict())));
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    open = ctx;
    if (over) {
      ctx.close();
      return;
    }
    ByteBuf bytes = ctx.alloc().buffer(Handshake.MAX_BYTES);
    Handshake.write(bytes, hello.meantForItself());
    ctx.writeAndFlush(bytes);
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
    if (over) {
      in.skipBytes(in.readableBytes());
      return;
    }
    try {
      Handshake.read(in).ifPresent(greeting -> answered(ctx.channel(), greeting));
    } catch (HandshakeException noNode) {
      failed(true, String.valueOf(noNode.getMessage()));
    }
  }

  private void answered(Channel channel, Greeting greeting) {
    if (Encryption.isOn(channel)) {
      proof.verify(channel);
    }
    if (proof.objection().isPresent()) {
      failed(false, "the process at that address failed authentication");
    } else if (!(greeting instanceof Refusal refusal)) {
      failed(true, "a different node answers at this address");
    } else if (refusal.reason().equals(TransportContext.ITSELF)) {
      end(Optional.empty());
    } else {
      // A node that is full or shutting down may still be the newcomer.
      failed(refusal.reason().startsWith(TransportContext.NOT_MEANT), refusal.reason());
    }
  }

  private void failed(boolean certain, String reason) {
    end(Optional.of(new Unreachable(certain, reason)));
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    super.channelInactive(ctx);
    failed(false, "the connection was closed without a response");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    failed(false, ConnectionFailures.explain(cause));
  }

  /** Ends the check; only the first outcome counts. */
  private void end(Optional<Unreachable> found) {
    if (!over) {
      over = true;
      outcome.accept(found);
    }
    if (open != null) {
      open.close();
    }
  }
}
