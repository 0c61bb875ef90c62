package io.kringle.transport.tcp;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks the last reads and writes of a connection, in nanoseconds, and derives timeouts from them.
 */
final class ConnectionActivity {
  /**
   * The bytes of a frame that must arrive within each frame timeout. They bound the time for which
   * a peer can hold a buffer. Fewer than a TLS record, which arrives only as a whole.
   */
  private static final int MIN_PROGRESS_BYTES = 8 * 1024;

  /** The time that the slowest usable link needs for a byte. */
  private static final long NANOS_PER_BYTE = Duration.ofMillis(1).toNanos();

  /** The longest time for which a graceful close waits for a slow link. */
  private static final Duration MAX_DRAIN = Duration.ofMinutes(10);

  private final WriteStallDetector writes;
  private long lastRead;
  private long lastWrite;

  /** The last message, or progress of one, in either direction. Pings do not count. */
  private long lastUse;

  /** When the partly read frame began or last made progress, and its size at that time. */
  private long progressAt;

  private int progressBytes;

  /** Until when a slow link may still carry messages. The socket hides what it has yet to send. */
  private long drainedAt;

  private boolean midFrame;
  private boolean messageRead;

  ConnectionActivity(long now) {
    writes = new WriteStallDetector(now);
    lastRead = now;
    lastWrite = now;
    lastUse = now;
    progressAt = now;
    drainedAt = now;
  }

  long lastUse() {
    return lastUse;
  }

  void opened() {
    lastUse = System.nanoTime();
  }

  void frameRead(boolean isMessage) {
    midFrame = false;
    progressBytes = 0;
    messageRead |= isMessage;
  }

  /** Whether a large frame has partly arrived. */
  boolean isReceiving() {
    return progressBytes > 0;
  }

  /** Records the end of a read, which has left {@code partialBytes} of an incomplete frame. */
  void readComplete(int partialBytes, long now) {
    lastRead = now;
    boolean hasProgressed = partialBytes - progressBytes >= MIN_PROGRESS_BYTES;
    if (hasProgressed) {
      progressBytes = partialBytes;
      drainedAt = now + Math.max(drainedAt - now, 2 * MIN_PROGRESS_BYTES * NANOS_PER_BYTE);
    }
    if (hasProgressed || !midFrame) {
      progressAt = now;
    }
    midFrame = partialBytes > 0;
    if (messageRead || hasProgressed) {
      lastUse = lastRead;
      messageRead = false;
    }
  }

  void writing(long bytes, long now) {
    lastWrite = now;
    lastUse = now;
    long backlog = Math.max(drainedAt - now, 0) + bytes * NANOS_PER_BYTE;
    drainedAt = now + Math.min(backlog, MAX_DRAIN.toNanos());
  }

  /** Whether a graceful close that began at {@code retiredAt} may be waiting for a slow link. */
  boolean mayBeDraining(long retiredAt, long now) {
    return drainedAt - now > 0 && !isOver(retiredAt, MAX_DRAIN, now);
  }

  void pinging() {
    lastWrite = System.nanoTime();
  }

  void written() {
    writes.written();
  }

  /** Returns why the peer counts as unreachable, if it does. A watched path may be silent. */
  Optional<String> failure(
      Channel channel, TcpConfig.Timeouts timeouts, boolean isWatched, long now) {
    if (midFrame && isOver(progressAt, timeouts.frame(), now)) {
      return Optional.of("timed out waiting for the rest of a partly received message");
    } else if (isOver(writes.stuckSince(channel, now), timeouts.stalled(), now)) {
      return Optional.of("write timed out: the peer has stopped reading");
    } else if (!isWatched && isOver(lastRead, timeouts.silence(), now)) {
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
