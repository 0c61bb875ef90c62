package io.kringle.transport.tcp;

import io.kringle.common.io.DaemonThreads;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.PeerAuthenticator;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import javax.net.ssl.SSLEngine;

/**
 * Adds TLS to the connections of a transport, according to its {@link PeerAuthenticator}.
 *
 * <p>The signatures of a handshake take milliseconds, so a separate thread computes them. That
 * thread ends when it is idle.
 *
 * <p>Bound: at most one queued task per allowed connection; beyond that, handshakes fail. Tasks of
 * closed connections stay queued.
 */
final class Encryption {
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** The timeout for sending close_notify. The peer also notices the TCP close. */
  private static final long CLOSE_NOTIFY_MILLIS = 200;

  private final PeerAuthenticator authenticator;
  private final long handshakeMillis;
  private final ThreadPoolExecutor signatures;

  Encryption(PeerAuthenticator authenticator, TcpConfig config) {
    this.authenticator = authenticator;
    this.handshakeMillis = config.timeouts().handshake().toMillis();
    int maxTasks = config.limits().maxHandshakes() + config.limits().maxConnections();
    this.signatures =
        DaemonThreads.pool("kringle-tls", 1, IDLE, new ArrayBlockingQueue<>(maxTasks));
  }

  /** Adds the handlers of a dialled channel; {@code isForced} encrypts it in an open ring too. */
  void dial(Channel channel, Endpoint to, boolean isForced, ChannelHandler connection) {
    if (isForced || authenticator.mode() != Mode.OPEN) {
      channel.pipeline().addLast(tls(authenticator.dialling(to.host(), to.port())));
    }
    channel.pipeline().addLast(connection);
  }

  /** Adds the handlers of a channel whose TLS roles the preambles have decided. */
  void secure(Channel channel, boolean isServer, Id peer, ChannelHandler connection) {
    // Sessions are resumed by peer, because one relay's address leads to many.
    SSLEngine engine =
        isServer ? authenticator.accepting() : authenticator.dialling(peer.toString(), 1);
    channel.pipeline().addLast(tls(engine), connection);
  }

  void accept(Channel channel, ChannelHandler connection) {
    channel.pipeline().addLast(new FirstByte(), connection);
  }

  private SslHandler tls(SSLEngine engine) {
    SslHandler tls =
        new SslHandler(engine, signatures) {
          // Ignores errors after a close: the peer may be gone before its signature is verified.
          @Override
          public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
            if (ctx.channel().isActive()) {
              super.exceptionCaught(ctx, cause);
            }
          }
        };
    tls.setHandshakeTimeoutMillis(handshakeMillis);
    tls.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
    return tls;
  }

  static boolean isOn(Channel channel) {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /** Makes the connection's handler decode the bytes that it has left unread. */
  static void readAgain(Channel channel) {
    ChannelPipeline pipeline = channel.pipeline();
    ChannelHandlerContext tls = pipeline.context(SslHandler.class);
    if (tls == null) {
      pipeline.fireChannelRead(Unpooled.EMPTY_BUFFER);
    } else {
      tls.fireChannelRead(Unpooled.EMPTY_BUFFER);
    }
  }

  /** Detects TLS by the first byte of a connection. */
  private final class FirstByte extends ByteToMessageDecoder {
    private static final byte HANDSHAKE_RECORD = 0x16;

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
      if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
        ctx.pipeline().addAfter(ctx.name(), null, tls(authenticator.accepting()));
      }
      ctx.pipeline().remove(this);
    }
  }
}
