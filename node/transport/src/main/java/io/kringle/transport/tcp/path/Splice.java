package io.kringle.transport.tcp.path;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.TimeUnit;

/**
 * Copies the bytes of one end of a relayed connection to the other end. It stops reading while the
 * other end's buffer is full or the circuit is over its rate, so TCP slows the sender down.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class Splice extends ChannelInboundHandlerAdapter {
  /** Small, so that the pause after one read does not look like a dead path. */
  private static final int READ_BYTES = 16 << 10;

  /** Frees a circuit whose ends have both vanished without closing. */
  private static final int IDLE_SECONDS = 60;

  private final Splicer.Pace pace;
  private final Channel from;
  private final Channel to;
  private boolean paused;

  private Splice(Splicer.Pace pace, Channel from, Channel to) {
    this.pace = pace;
    this.from = from;
    this.to = to;
  }

  /** Starts to copy in one direction. Must be called on the event loop of both channels. */
  static void start(Splicer.Pace pace, int buffer, Channel from, Channel to) {
    from.config()
        .setWriteBufferWaterMark(new WriteBufferWaterMark(buffer / 2, buffer))
        .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES));
    from.pipeline().addLast(new IdleStateHandler(0, 0, IDLE_SECONDS), new Splice(pace, from, to));
    from.closeFuture()
        .addListener(down ->
            to.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE));
    from.config().setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    long pause = pace.pauseNanos(((ByteBuf) bytes).readableBytes(), System.nanoTime());
    to.writeAndFlush(bytes).addListener(written -> regulate());
    if (pause > 0 && !paused) {
      paused = true;
      ctx.executor().schedule(this::resume, pause, TimeUnit.NANOSECONDS);
    }
    regulate();
  }

  private void resume() {
    paused = false;
    regulate();
  }

  private void regulate() {
    from.config().setAutoRead(!paused && to.isWritable());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent) {
      ctx.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
