package io.kringle.ring.tcp;

import io.kringle.ring.Endpoint;
import io.kringle.ring.identity.PeerAuthenticator;
import io.kringle.ring.identity.PeerAuthenticator.Mode;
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
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;

/**
 * Puts TLS in front of the connections of a transport, as its {@link PeerAuthenticator} says.
 *
 * <p>A handshake costs milliseconds of signatures, in which the event loop would serve no peer, so
 * one thread of its own computes them. It ends when it had nothing to do for a while.
 *
 * <p>Bound: no more signatures wait than there may be connections; beyond that handshakes fail. The
 * work for connections that were closed meanwhile waits as well.
 */
final class Encryption {
  private static final Duration IDLE = Duration.ofSeconds(10);

  /**
   * How long a closing connection may take to say so. The other side learns it from the end of the
   * connection just as well.
   */
  private static final long FAREWELL_MILLIS = 200;

  private final PeerAuthenticator identification;
  private final long handshakeMillis;
  private final ThreadPoolExecutor signatures;

  Encryption(PeerAuthenticator identification, TcpConfig config) {
    this.identification = identification;
    this.handshakeMillis = config.timeouts().handshake().toMillis();
    TcpConfig.Limits limits = config.limits();
    this.signatures =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE.toNanos(),
            TimeUnit.NANOSECONDS,
            new ArrayBlockingQueue<>(limits.maxHandshakes() + limits.maxConnections()),
            task -> {
              Thread thread = new Thread(task, "kringle-tls");
              thread.setDaemon(true);
              return thread;
            });
    signatures.allowCoreThreadTimeOut(true);
  }

  /** Adds the handler of a connection that this node dials. */
  void dial(Channel channel, Endpoint to, ChannelHandler connection) {
    if (identification.mode() != Mode.OPEN) {
      channel.pipeline().addLast(tls(identification.dialling(to.host(), to.port())));
    }
    channel.pipeline().addLast(connection);
  }

  /** Adds the handler of a connection that this node accepts. */
  void accept(Channel channel, ChannelHandler connection) {
    channel.pipeline().addLast(new FirstByte(), connection);
  }

  private SslHandler tls(SSLEngine engine) {
    SslHandler tls =
        new SslHandler(engine, signatures) {
          /** The other side may be gone before its signature was checked: then it is no news. */
          @Override
          public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
            if (ctx.channel().isActive()) {
              super.exceptionCaught(ctx, cause);
            }
          }
        };
    tls.setHandshakeTimeoutMillis(handshakeMillis);
    tls.setCloseNotifyFlushTimeoutMillis(FAREWELL_MILLIS);
    return tls;
  }

  /** Whether the bytes of a connection go through TLS. */
  static boolean isOn(Channel channel) {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /** Has the handler of a connection look again at the bytes that it has left unread. */
  static void readAgain(Channel channel) {
    ChannelPipeline pipeline = channel.pipeline();
    ChannelHandlerContext tls = pipeline.context(SslHandler.class);
    if (tls == null) {
      pipeline.fireChannelRead(Unpooled.EMPTY_BUFFER);
    } else {
      tls.fireChannelRead(Unpooled.EMPTY_BUFFER);
    }
  }

  /** Finds out whether the other side speaks TLS: its records begin with a byte of their own. */
  private final class FirstByte extends ByteToMessageDecoder {
    private static final byte HANDSHAKE_RECORD = 0x16;

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
      if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
        ctx.pipeline().addAfter(ctx.name(), null, tls(identification.accepting()));
      }
      ctx.pipeline().remove(this);
    }
  }
}
