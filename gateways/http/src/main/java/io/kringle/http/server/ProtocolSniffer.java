package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import java.util.Optional;

/**
 * Rejects a connection to the HTTP server if its first bytes are not text, and so cannot be HTTP. A
 * client of another protocol, such as a node that mistakes this port for the peer port, may never
 * send a line end and would wait forever.
 */
final class ProtocolSniffer extends ChannelInboundHandlerAdapter {
  private static final int SNIFFED_BYTES = 16;

  private final Optional<String> rejection;

  /** With a {@code rejection}, the sniffer rejects text too, for that reason. */
  ProtocolSniffer(Optional<String> rejection) {
    this.rejection = rejection;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    context.pipeline().remove(this);
    if (message instanceof ByteBuf bytes && (rejection.isPresent() || !isText(bytes))) {
      ReferenceCountUtil.release(message);
      HttpRequest none = new DefaultHttpRequest(HttpVersion.HTTP_1_0, HttpMethod.GET, "/");
      none.setDecoderResult(
          DecoderResult.failure(
              new IllegalArgumentException(rejection.orElse("the request is not HTTP"))));
      context.pipeline().context(HttpRequestDecoder.class).fireChannelRead(none);
    } else {
      context.fireChannelRead(message);
    }
  }

  private static boolean isText(ByteBuf bytes) {
    int end = bytes.readerIndex() + Math.min(SNIFFED_BYTES, bytes.readableBytes());
    for (int at = bytes.readerIndex(); at < end; at++) {
      byte next = bytes.getByte(at);
      if (next >= 0 && next < ' ' && next != '\r' && next != '\n' && next != '\t') {
        return false;
      }
    }
    return true;
  }
}
