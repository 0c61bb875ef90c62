package io.kringle.ring.tcp;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;

/** When a connection was last read from and written to, and the timeouts that follow from that. */
final class ConnectionActivity {
  private final WriteStallDetector writes;
  private long lastRead;
  private long lastWrite;

  /** The last message, rather than a ping, in either direction. */
  private long lastUse;

  private long frameBegun;
  private boolean midFrame;
  private boolean messageRead;

  /**
   * No activity yet.
   *
   * @param now in nanoseconds, as all times here
   */
  ConnectionActivity(long now) {
    writes = new WriteStallDetector(now);
    lastRead = now;
    lastWrite = now;
    lastUse = now;
    frameBegun = now;
  }

  long lastUse() {
    return lastUse;
  }

  void opened() {
    lastUse = System.nanoTime();
  }

  /** A whole frame was read. */
  void frameRead(boolean isMessage) {
    midFrame = false;
    messageRead |= isMessage;
  }

  /** Everything that had arrived was read; {@code isPartial} if it ended within a frame. */
  void readComplete(boolean isPartial) {
    lastRead = System.nanoTime();
    if (isPartial && !midFrame) {
      frameBegun = lastRead;
    }
    midFrame = isPartial;
    if (messageRead) {
      lastUse = lastRead;
      messageRead = false;
    }
  }

  void writing() {
    lastWrite = System.nanoTime();
    lastUse = lastWrite;
  }

  void pinging() {
    lastWrite = System.nanoTime();
  }

  /** A batch of frames was written to its end. */
  void written() {
    writes.written();
  }

  /** Why the other side counts as unreachable; empty while it does not. */
  Optional<String> failure(Channel channel, TcpConfig.Timeouts timeouts, long now) {
    if (midFrame && isOver(frameBegun, timeouts.frame(), now)) {
      return Optional.of("did not finish a frame in time");
    } else if (isOver(writes.stuckSince(channel, now), timeouts.stalled(), now)) {
      return Optional.of("takes nothing of what is sent to it");
    } else if (isOver(lastRead, timeouts.silence(), now)) {
      return Optional.of("fell silent");
    }
    return Optional.empty();
  }

  boolean needsPing(TcpConfig.Timeouts timeouts, long now) {
    return isOver(lastWrite, timeouts.ping(), now);
  }

  /** Whether {@code timeout} has passed since {@code start}. */
  static boolean isOver(long start, Duration timeout, long now) {
    return now - start > timeout.toNanos();
  }
}
