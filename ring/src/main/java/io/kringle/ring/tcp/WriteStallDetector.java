package io.kringle.ring.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Notices when the other side of a connection reads nothing. Such a peer may go on sending, so the
 * sign is not its silence, but that nothing leaves the send buffer.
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

  /** A batch of frames has been written to its end. */
  void written() {
    batches++;
  }

  /**
   * Since when nothing has left that waits to; {@code now} if nothing waits or something has left
   * since the last look.
   */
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
    since = isStuck ? since : now;
    return since;
  }
}
