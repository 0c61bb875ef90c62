package io.kringle.blobs.runtime.net;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.protocol.swarm.PeerConnection;
import io.kringle.blobs.protocol.swarm.PeerSession;
import io.kringle.blobs.protocol.swarm.SwarmMessage;
import io.kringle.blobs.runtime.disk.BlobFile;
import io.kringle.common.access.Grant;
import io.kringle.common.io.Logs;
import io.kringle.transport.tcp.SideConnections;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Connects the transfer of a blob with one peer to a Netty channel. An invalid frame closes the
 * channel, and so does a peer that leaves 1 MiB of messages unread. The session detects a silent
 * peer. A client gets no piece until it is known to be permitted to read the blob.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class SwarmChannel extends ByteToMessageDecoder implements PeerConnection {
  private static final Logger LOG = Logs.get(SwarmChannel.class);
  private static final int MAX_UNSENT_BYTES = 1 << 20;

  private final PieceTraffic traffic;
  private final SwarmLoop swarm;
  private final Function<PeerConnection, PeerSession> start;

  /** The pieces that a client has requested, while its permission is being checked. */
  private final List<Integer> withheld = new ArrayList<>();

  private boolean mayRead;
  private @Nullable Channel channel;
  private @Nullable PeerSession session;

  /** Exists, like the receiver, once this node has named the blob in its hello. */
  private @Nullable PieceSender sender;

  private @Nullable PieceReceiver receiver;
  private boolean isFlushDue;
  private boolean hasFailed;

  /** {@code start} returns the session when the channel is ready. */
  SwarmChannel(SwarmLoop swarm, Function<PeerConnection, PeerSession> start) {
    this.traffic = swarm.traffic;
    this.swarm = swarm;
    this.start = start;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx.channel();
    mayRead = SideConnections.grant(channel).equals(Grant.OPEN);
    traffic.counters.connections.increment();
    session = start.apply(this);
  }

  private Channel channel() {
    return Objects.requireNonNull(channel);
  }

  @Override
  public void send(SwarmMessage message) {
    if (message instanceof SwarmMessage.Hello hello) {
      BlobFile file = swarm.file(hello.blob());
      sender = new PieceSender(traffic, channel(), this::session, file);
      receiver =
          new PieceReceiver(
              traffic, channel(), this::session, file, failure -> swarm.writeFailed(file, failure));
    } else if (message instanceof SwarmMessage.Request request) {
      greeted(receiver).requested(request.pieces());
    }
    channel()
        .write(SwarmFrames.message(channel().alloc().buffer(), message), channel().voidPromise());
    if (!isFlushDue) {
      isFlushDue = true;
      traffic.onLoop(this::flush);
    }
  }

  private PeerSession session() {
    return Objects.requireNonNull(session);
  }

  private static <T> T greeted(@Nullable T part) {
    if (part == null) {
      throw new IllegalArgumentException("a connection must start with a hello");
    }
    return part;
  }

  private void flush() {
    isFlushDue = false;
    if (channel().flush().bytesBeforeWritable() > MAX_UNSENT_BYTES) {
      channel().close();
    }
  }

  @Override
  public void sendPiece(BlobId blob, int piece) {
    if (mayRead) {
      greeted(sender).send(piece);
      return;
    }
    withheld.add(piece);
    if (withheld.size() == 1) {
      swarm
          .tracker
          .permitReading(SideConnections.grant(channel()), blob)
          .whenCompleteAsync((permitted, failure) -> checked(failure), traffic::onLoop);
    }
  }

  private void checked(@Nullable Throwable failure) {
    if (failure == null) {
      mayRead = true;
      withheld.forEach(greeted(sender)::send);
    } else {
      LOG.debug("not sending pieces to {}: {}", channel().remoteAddress(), failure.getMessage());
      channel().close();
    }
  }

  @Override
  public long pieceBytes() {
    return sender == null || receiver == null ? 0 : sender.bytes() + receiver.bytes();
  }

  /** Closes in a later task, because a flush may complete a piece, which calls the session. */
  @Override
  public void close() {
    traffic.onLoop(() -> channel().flush().close());
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
    if (hasFailed || !ctx.channel().isActive()) {
      in.skipBytes(in.readableBytes());
    } else if ((receiver == null || !receiver.read(in)) && in.isReadable(SwarmFrames.HEADER)) {
      readFrame(in, in.getByte(in.readerIndex()), in.getUnsignedMedium(in.readerIndex() + 1));
    }
  }

  private void readFrame(ByteBuf in, int type, int length) {
    if (type == SwarmFrames.CHUNK) {
      if (in.isReadable(SwarmFrames.HEADER + Short.BYTES)) {
        int piece = in.skipBytes(SwarmFrames.HEADER).readUnsignedShort();
        greeted(receiver).startChunk(piece, length - Short.BYTES);
      }
    } else if (length > SwarmFrames.MAX_MESSAGE) {
      throw new IllegalArgumentException("a message of " + length + " bytes is too large");
    } else if (in.isReadable(SwarmFrames.HEADER + length)) {
      ByteBuf body = in.skipBytes(SwarmFrames.HEADER).readSlice(length);
      if (type == SwarmFrames.CREDIT) {
        greeted(sender).addCredit(body.readUnsignedInt());
        return;
      }
      SwarmMessage message = SwarmFrames.read(type, body);
      if (message instanceof SwarmMessage.Hello hello && sender == null) {
        swarm.wanted(hello.blob());
      }
      session().received(message);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause.getCause() instanceof IllegalStateException) {
      LOG.error("the piece exchange has failed", cause);
    } else if (cause instanceof DecoderException && !hasFailed) {
      traffic.counters.invalidFrames.increment();
    }
    hasFailed = true;
    LOG.debug("closing the blob connection with {}", ctx.channel().remoteAddress(), cause);
    ctx.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    super.channelInactive(ctx);
    traffic.counters.connections.decrement();
    if (receiver != null) {
      receiver.close();
    }
    session().closed();
  }
}
