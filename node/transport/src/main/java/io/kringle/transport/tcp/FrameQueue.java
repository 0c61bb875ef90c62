package io.kringle.transport.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Packs outgoing frames into a few large buffers, so that one write carries many messages. Bytes
 * count against the {@link SendBudget} until they are written or dropped.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class FrameQueue {
  /** The size of the length prefix of each frame, in bytes. */
  static final int HEADER = 4;

  /** The header of an empty frame. */
  static final int PING = 0;

  /** The header of an empty frame that asks for a {@link #PING}; only on a watched path. */
  static final int PING_REQUEST = Integer.MIN_VALUE;

  /** Small enough for the pool's thread-local cache, large enough for a hundred small messages. */
  private static final int CHUNK = 16 * 1024;

  private final SendBudget budget;
  private final Deque<ByteBuf> chunks = new ArrayDeque<>();
  private long bytes;

  FrameQueue(SendBudget budget) {
    this.budget = budget;
  }

  /** Returns the queued bytes, including frame headers. */
  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  void add(byte[] message, int length) {
    ByteBuf chunk = writableChunk(HEADER + length);
    chunk.writeInt(length);
    chunk.writeBytes(message, 0, length);
    bytes += HEADER + length;
    budget.take(HEADER + length);
  }

  private ByteBuf writableChunk(int needed) {
    ByteBuf last = chunks.peekLast();
    if (last == null || last.writableBytes() < needed) {
      last = Sockets.ALLOCATOR.directBuffer(Math.max(needed, CHUNK));
      chunks.addLast(last);
    }
    return last;
  }

  /** Moves all frames of another queue to the end of this one. */
  void takeAll(FrameQueue other) {
    chunks.addAll(other.chunks);
    bytes += other.bytes;
    other.chunks.clear();
    other.bytes = 0;
  }

  /** Writes and flushes all frames. {@code done} runs when they are written or lost. */
  void writeTo(Channel channel, Runnable done) {
    long written = bytes;
    bytes = 0;
    while (chunks.size() > 1) {
      channel.write(chunks.removeFirst(), channel.voidPromise());
    }
    channel
        .writeAndFlush(chunks.removeFirst())
        .addListener(ended -> {
          budget.giveBack(written);
          done.run();
        });
  }

  /** Removes all frames, and returns their payloads. */
  List<byte[]> drain() {
    List<byte[]> frames = new ArrayList<>();
    for (ByteBuf chunk : chunks) {
      while (chunk.isReadable()) {
        byte[] frame = new byte[chunk.readInt()];
        chunk.readBytes(frame);
        frames.add(frame);
      }
    }
    clear();
    return frames;
  }

  void clear() {
    chunks.forEach(ByteBuf::release);
    chunks.clear();
    budget.giveBack(bytes);
    bytes = 0;
  }
}
