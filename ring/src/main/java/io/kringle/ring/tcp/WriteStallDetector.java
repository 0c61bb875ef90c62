package io.kringle.ring.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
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
