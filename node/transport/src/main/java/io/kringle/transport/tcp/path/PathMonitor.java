package io.kringle.transport.tcp.path;

import io.kringle.ring.PathKind;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks the path of one connection: its kind, its round trip, and whether it is still alive.
 *
 * <p>A NAT forgets a connection without telling either side. So both ends of a <em>watched</em>
 * connection write at least every {@link #PING}, and give it up after a short silence. Silence is
 * counted in ticks, so a node that was itself paused does not blame its peers.
 */
public final class PathMonitor {
  /** The delay between two calls of {@link #isSilentAfterTick}. */
  public static final Duration TICK = Duration.ofMillis(250);

  /** The time without a write after which a watched connection sends an empty frame. */
  public static final Duration PING = Duration.ofMillis(500);

  /** A peer that is alive may be silent for three ticks. */
  private static final int MIN_SILENT_TICKS = 4;

  private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  private PathKind kind = PathKind.DIRECT;
  private boolean watched;
  private int silentTicks;
  private boolean measured;
  private boolean probed;
  private boolean awaitsReply;
  private long probedAt;
  private Optional<Duration> roundTrip = Optional.empty();

  public PathKind kind() {
    return kind;
  }

  public void setKind(PathKind kind) {
    this.kind = kind;
  }

  public boolean isRelayed() {
    return kind == PathKind.RELAYED;
  }

  public boolean isWatched() {
    return watched;
  }

  public void watch() {
    watched = true;
  }

  /** Measures the round trip from now on, even if the path is not watched. */
  public void measure() {
    measured = true;
  }

  /** Records that bytes have arrived. */
  public void read() {
    silentTicks = 0;
  }

  /** Counts a tick; returns whether nothing has arrived for {@code timeout}. */
  public boolean isSilentAfterTick(Duration timeout) {
    return ++silentTicks > Math.max(MIN_SILENT_TICKS, timeout.dividedBy(TICK));
  }

  /**
   * Returns whether the caller must measure the round trip now. That is repeated only while other
   * messages flow, so that the measurement does not keep an idle connection open.
   */
  public boolean beginProbe(long lastUse, long now) {
    if (!(watched || measured) || (probed && lastUse - probedAt < PROBE_INTERVAL_NANOS)) {
      return false;
    }
    probed = true;
    awaitsReply = true;
    probedAt = now;
    return true;
  }

  public void probeAnswered(long now) {
    if (awaitsReply) {
      awaitsReply = false;
      roundTrip = Optional.of(Duration.ofNanos(now - probedAt));
    }
  }

  public Optional<Duration> roundTrip() {
    return roundTrip;
  }
}
