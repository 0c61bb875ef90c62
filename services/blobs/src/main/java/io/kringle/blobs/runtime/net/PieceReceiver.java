package io.kringle.blobs.runtime.net;

import io.kringle.blobs.protocol.swarm.PeerSession;
import io.kringle.blobs.runtime.disk.BlobFile;
import io.kringle.blobs.runtime.disk.PieceWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives the pieces of a blob on one connection, and passes them to the disk in order.
 *
 * <p>The peer may send only as many bytes as it has credit for. The download rate and a slow disk
 * hold back credit, not reading, so messages never wait behind unread chunks.
 *
 * <p>Bound: the <em>window</em>, which is the unused credit plus the bytes that wait for the disk.
 * It has at most 4 MiB. Each connection may use 64 KiB, and the rest comes from {@link
 * PieceTraffic#spareWindow}, so peers that sit on their credit cannot block others.
 */
// Justification: a failure of the disk is reported by the next step on the event loop.
@SuppressWarnings("FutureReturnValueIgnored")
final class PieceReceiver {
  private static final int GUARANTEED_WINDOW = 64 << 10;
  private static final int MAX_WINDOW = 4 << 20;
  private static final int NO_PIECE = -1;

  private final PieceTraffic traffic;
  private final Channel channel;
  private final Supplier<PeerSession> session;
  private final BlobFile file;
  private final Consumer<Throwable> diskFailed;

  /** The requested bytes for which the peer has no credit yet. */
  private long owed;

  private int credit;
  private int window;
  private boolean awaitsTurn;
  private long bytes;

  private int piece = NO_PIECE;
  private int pieceRemaining;
  private @Nullable ByteBuf chunk;

  /** The last task on the disk. It never fails, so that each task releases its buffer. */
  private CompletableFuture<?> writes = CompletableFuture.completedFuture(null);

  /** Used by the tasks on the disk only, like {@link #hasFailed}. */
  private @Nullable PieceWriter writer;

  private boolean hasFailed;

  PieceReceiver(
      PieceTraffic traffic,
      Channel channel,
      Supplier<PeerSession> session,
      BlobFile file,
      Consumer<Throwable> diskFailed) {
    this.traffic = traffic;
    this.channel = channel;
    this.session = session;
    this.file = file;
    this.diskFailed = diskFailed;
  }

  long bytes() {
    return bytes;
  }

  void requested(List<Integer> pieces) {
    pieces.forEach(each -> owed += file.manifest().pieceLength(each));
    awaitTurn();
  }

  private void awaitTurn() {
    if (!awaitsTurn && owed > 0) {
      awaitsTurn = true;
      traffic.download.await(this::grant);
    }
  }

  private int grant(int allowed) {
    awaitsTurn = false;
    int room = Math.min(MAX_WINDOW, Math.max(window, GUARANTEED_WINDOW) + traffic.spareWindow);
    int granted = (int) Math.min(owed, Math.min(allowed, room - window));
    if (granted == 0 || !channel.isActive()) {
      return 0;
    }
    owed -= granted;
    credit += granted;
    resizeWindow(granted);
    channel.writeAndFlush(
        SwarmFrames.credit(channel.alloc().buffer(), granted), channel.voidPromise());
    awaitTurn();
    return granted;
  }

  private void resizeWindow(int change) {
    traffic.spareWindow += Math.max(window, GUARANTEED_WINDOW);
    window += change;
    traffic.spareWindow -= Math.max(window, GUARANTEED_WINDOW);
  }

  /**
   * Handles the header of a chunk.
   *
   * @throws IllegalArgumentException if the peer must not send this chunk
   */
  void startChunk(int index, int length) {
    if (piece == NO_PIECE && session.get().pieceStarted(index).isPresent()) {
      piece = index;
      pieceRemaining = file.manifest().pieceLength(index);
    }
    if (index != piece
        || length < Math.min(SwarmFrames.MIN_CHUNK, pieceRemaining)
        || length > Math.min(SwarmFrames.MAX_CHUNK, Math.min(credit, pieceRemaining))) {
      throw new IllegalArgumentException("unexpected " + length + " bytes of piece " + index);
    }
    chunk = channel.alloc().directBuffer(length, length);
  }

  /** Consumes bytes of the current chunk; returns false if there is none. */
  boolean read(ByteBuf in) {
    ByteBuf data = chunk;
    if (data == null) {
      return false;
    }
    int length = Math.min(in.readableBytes(), data.writableBytes());
    data.writeBytes(in, length);
    bytes += length;
    traffic.counters.received.add(length);
    if (!data.isWritable()) {
      chunk = null;
      store(data);
    }
    return true;
  }

  private void store(ByteBuf data) {
    int index = piece;
    int length = data.readableBytes();
    credit -= length;
    pieceRemaining -= length;
    boolean isLast = pieceRemaining == 0;
    piece = isLast ? NO_PIECE : piece;
    writes =
        writes
            .thenApplyAsync(previous -> write(index, data, isLast), traffic.disk)
            .handle((outcome, failure) -> {
              data.release();
              hasFailed |= failure != null;
              traffic.onLoop(() -> stored(index, length, outcome, failure));
              return null;
            });
  }

  /** Returns the outcome after the last chunk of a piece. */
  private PieceWriter.@Nullable Outcome write(int index, ByteBuf data, boolean isLast) {
    if (hasFailed) {
      return null;
    }
    if (writer == null) {
      writer = file.write(index);
    }
    writer.write(data.nioBuffer());
    if (!isLast) {
      return null;
    }
    try (PieceWriter finished = writer) {
      writer = null;
      return finished.finish();
    }
  }

  private void stored(
      int index, int length, PieceWriter.@Nullable Outcome outcome, @Nullable Throwable failure) {
    resizeWindow(-length);
    awaitTurn();
    if (failure != null) {
      channel.close();
      diskFailed.accept(failure);
    } else if (outcome != null) {
      boolean isValid = outcome != PieceWriter.Outcome.CORRUPT;
      traffic.counters.corrupt.add(isValid ? 0 : 1);
      session.get().pieceReceived(index, isValid);
    }
  }

  /** Returns the credit, and abandons an incomplete piece. Called once, when the channel closes. */
  void close() {
    resizeWindow(-credit);
    if (chunk != null) {
      chunk.release();
      chunk = null;
    }
    writes.thenRunAsync(
        () -> {
          if (writer != null) {
            writer.close();
          }
        },
        traffic.disk);
  }
}
