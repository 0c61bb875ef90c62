package io.kringle.http.server;

import io.kringle.common.io.AcceptThrottle;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;

/** Applies an {@link AcceptThrottle} to a listening socket. */
// Justification: the listener's own future is the one that it listens to.
@SuppressWarnings("FutureReturnValueIgnored")
final class ThrottledAccepts extends ChannelInitializer<Channel> {
  private final long max;

  ThrottledAccepts(long max) {
    this.max = max;
  }

  @Override
  protected void initChannel(Channel server) {
    AcceptThrottle throttle = new AcceptThrottle(max, server.config()::setAutoRead);
    server
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                throttle.opened();
                // A channel can notify listeners only once it has an event loop.
                ctx.fireChannelRead(accepted);
                ((Channel) accepted).closeFuture().addListener(closed -> throttle.closed());
              }
            });
  }
}
