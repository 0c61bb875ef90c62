package io.kringle.transport.identity;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/** The sessions of two TLS engines that have shaken hands in memory. */
record MemoryHandshake(SSLSession client, SSLSession server) {
  /** Runs the handshake, and delivers the session tickets after it. Throws if it fails. */
  static MemoryHandshake of(SSLEngine dialling, SSLEngine accepting) {
    EmbeddedChannel server = new EmbeddedChannel(new SslHandler(accepting));
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(dialling));
    boolean isTalking = true;
    while (isTalking) {
      isTalking = forward(client, server);
      isTalking |= forward(server, client);
    }
    return new MemoryHandshake(dialling.getSession(), accepting.getSession());
  }

  private static boolean forward(EmbeddedChannel from, EmbeddedChannel to) {
    Object bytes = from.readOutbound();
    if (bytes != null) {
      to.writeInbound(bytes);
    }
    return bytes != null;
  }
}
