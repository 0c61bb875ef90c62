package io.kringle.transport.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.AbstractNioChannel;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects a peer that has stopped reading. Such a peer may still send, so the symptom is not
 * silence, but a send buffer that does not drain.
 */
final class WriteStallDetector {
  private long batches;
  private long seenBatches;
  private @Nullable Object seenMessage;
  private long seenProgress;
  private long since;

  WriteStallDetector(long now) {
    since = now;
  }

  void written() {
    batches++;
  }

  /**
   * Returns since when pending data has made no progress; {@code now} if none is pending, or it has
   * progressed since the last call.
   */
  // Justification: an equal object would not do; it must be the same one.
  @SuppressWarnings("ReferenceEquality")
  long stuckSince(Channel channel, long now) {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    boolean waits = waiting != null && !waiting.isEmpty();
    Object message = waits ? waiting.current() : null;
    long progress = waits ? waiting.currentProgress() : 0;
    // A pooled buffer may be the current one again, but not before its batch has been written.
    boolean isStuck =
        waits && batches == seenBatches && message == seenMessage && progress == seenProgress;
    seenBatches = batches;
    seenMessage = message;
    seenProgress = progress;
    since = isStuck ? lastProgressOfSocket(channel, now) : now;
    return since;
  }

  /**
   * A full socket becomes writable only when a third of its buffer is free, which on a slow link
   * can take longer than the timeout. So this asks the socket, or else tries a write, whose
   * progress the next call sees.
   */
  private long lastProgressOfSocket(Channel channel, long now) {
    if (channel instanceof EpollSocketChannel socket && socket.isActive()) {
      long quiet = TimeUnit.MILLISECONDS.toNanos(socket.tcpInfo().lastDataSent());
      return now - Math.min(quiet, now - since);
    }
    if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
      socket.forceFlush();
    }
    return since;
  }
}
