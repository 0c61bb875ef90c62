package io.kringle.ring.tcp;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks the last reads and writes of a connection, in nanoseconds, and derives timeouts from them.
 */
final class ConnectionActivity {
  private final WriteStallDetector writes;
  private long lastRead;
  private long lastWrite;

  /** The last message in either direction. Pings do not count. */
  private long lastUse;

  private long frameBegun;
  private boolean midFrame;
  private boolean messageRead;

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

  void frameRead(boolean isMessage) {
    midFrame = false;
    messageRead |= isMessage;
  }

  /** Records the end of a read; {@code isPartial} if it ended within a frame. */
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

  void written() {
    writes.written();
  }

  /** Returns why the peer counts as unreachable, if it does. */
  Optional<String> failure(Channel channel, TcpConfig.Timeouts timeouts, long now) {
    if (midFrame && isOver(frameBegun, timeouts.frame(), now)) {
      return Optional.of("timed out waiting for the rest of a partly received message");
    } else if (isOver(writes.stuckSince(channel, now), timeouts.stalled(), now)) {
      return Optional.of("write timed out: the peer has stopped reading");
    } else if (isOver(lastRead, timeouts.silence(), now)) {
      return Optional.of("read timed out: the peer has sent nothing for too long");
    }
    return Optional.empty();
  }

  boolean needsPing(Duration interval, long now) {
    return isOver(lastWrite, interval, now);
  }

  static boolean isOver(long start, Duration timeout, long now) {
    return now - start > timeout.toNanos();
  }
}
