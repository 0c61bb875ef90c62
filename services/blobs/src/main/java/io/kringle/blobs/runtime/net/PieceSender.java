package io.kringle.blobs.runtime.net;

import io.kringle.blobs.protocol.swarm.PeerSession;
import io.kringle.blobs.runtime.disk.BlobFile;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.DefaultFileRegion;
import io.netty.handler.ssl.SslHandler;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the pieces of a blob on one connection, as fast as the peer and the upload rate allow. Only
 * one chunk is in the channel's queue at a time, so a message never waits for more.
 *
 * <p>Without TLS, the kernel copies a chunk from the file to the socket. Either way the event loop
 * reads only from the page cache, because the piece has just been read for its verification.
 */
// Justification: each failure reaches the pipeline, whose handler closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class PieceSender {
  /** An encrypted chunk occupies memory until the socket has taken it. */
  private static final int MAX_TLS_CHUNK = 64 << 10;

  private final PieceTraffic traffic;
  private final Channel channel;
  private final Supplier<PeerSession> session;
  private final BlobFile file;
  private final boolean isEncrypted;

  /** The pieces that are verified, and wait to be sent. */
  private final Queue<Integer> queue = new ArrayDeque<>();

  /** The number of bytes of the queue's first piece that have been written. */
  private int offset;

  private long credit;
  private long bytes;
  private boolean isBusy;

  PieceSender(PieceTraffic traffic, Channel channel, Supplier<PeerSession> session, BlobFile file) {
    this.traffic = traffic;
    this.channel = channel;
    this.session = session;
    this.file = file;
    isEncrypted = channel.pipeline().get(SslHandler.class) != null;
  }

  long bytes() {
    return bytes;
  }

  void send(int piece) {
    CompletableFuture.supplyAsync(() -> file.serve(piece), traffic.disk)
        .whenCompleteAsync(
            (isIntact, failure) -> verified(piece, failure == null && isIntact), traffic::onLoop);
  }

  /** A piece that is rotten or unreadable ends the connection, so that the peer asks elsewhere. */
  private void verified(int piece, boolean isIntact) {
    if (isIntact) {
      queue.add(piece);
      proceed();
    } else {
      channel.close();
    }
  }

  void addCredit(long granted) {
    credit += granted;
    proceed();
  }

  private void proceed() {
    if (!isBusy && !queue.isEmpty() && credit >= Math.min(SwarmFrames.MIN_CHUNK, remaining())) {
      isBusy = true;
      traffic.upload.await(this::writeChunk);
    }
  }

  private int remaining() {
    return file.manifest().pieceLength(queue.element()) - offset;
  }

  private int writeChunk(int allowed) {
    if (!channel.isActive()) {
      return 0;
    }
    int max = Math.min(allowed, isEncrypted ? MAX_TLS_CHUNK : SwarmFrames.MAX_CHUNK);
    int length = (int) Math.min(credit, Math.min(max, remaining()));
    credit -= length;
    int piece = queue.element();
    long position = file.manifest().offset(piece) + offset;
    ByteBuf frame =
        channel.alloc().directBuffer(2 * SwarmFrames.HEADER + (isEncrypted ? length : 0));
    SwarmFrames.chunk(frame, piece, length);
    Object last = frame;
    if (!isEncrypted) {
      channel.write(frame, channel.voidPromise());
      last = new DefaultFileRegion(file.data().toFile(), position, length);
    } else {
      try {
        read(position, length, frame);
      } catch (IOException failure) {
        frame.release();
        channel.pipeline().fireExceptionCaught(failure);
        return 0;
      }
    }
    channel.writeAndFlush(last).addListener(write -> written(length, write.cause()));
    return length;
  }

  private void read(long position, int length, ByteBuf into) throws IOException {
    try (FileChannel source = FileChannel.open(file.data())) {
      if (into.writeBytes(source, position, length) != length) {
        throw new EOFException(file.data() + " is truncated");
      }
    }
  }

  private void written(int length, @Nullable Throwable failure) {
    if (failure != null) {
      channel.close();
      return;
    }
    isBusy = false;
    bytes += length;
    offset += length;
    traffic.counters.sent.add(length);
    if (remaining() == 0) {
      offset = 0;
      session.get().pieceSent(queue.remove());
    }
    proceed();
  }
}
