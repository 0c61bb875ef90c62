package io.kringle.transport.tcp.path;

import io.kringle.ring.PathKind;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks whether a connection is direct or relayed, its round trip, and whether it is alive.
 *
 * <p>A NAT forgets a connection without telling either side. So each end of a <em>watched</em>
 * connection gives it up if nothing arrives soon while it <em>expects</em> something: after it has
 * begun an exchange, when a steady flow stops, and after a long silence. It first asks the other
 * end for a ping, so a wrong expectation costs only two empty frames. Time is counted in ticks, so
 * a node that was itself paused does not blame its peers.
 */
public final class PathMonitor {
  /** The delay between two calls of {@link #tick}. */
  public static final Duration TICK = Duration.ofMillis(250);

  /** Shorter than the idle timeouts of circuits, tunnels, routers and load balancers. */
  private static final long IDLE_TICKS = Duration.ofSeconds(25).dividedBy(TICK);

  /** A write within this many ticks of a read is taken for a response. */
  private static final int RESPONSE_TICKS = 2;

  private static final int REQUEST_TICK = 3;
  private static final int MIN_TIMEOUT_TICKS = 4;

  /** A flow is steady if data has arrived in this many of the last eight ticks. */
  private static final int STEADY_TICKS = 3;

  private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long IDLE_PROBE_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();

  /** What a watched connection must do after a tick. */
  public enum Action {
    NONE,
    PING,
    REQUEST_PING,
    GIVE_UP
  }

  private PathKind kind = PathKind.DIRECT;
  private boolean watched;
  private int silentTicks;

  /** One bit for each of the last eight ticks: whether data has arrived in it. */
  private int dataTicks;

  /** The ticks in which data has arrived since the last write. */
  private int unacknowledgedTicks;

  private boolean isExpecting;
  private int waitedTicks;

  /** Whether the expectation stems from another connection, and so must not spread further. */
  private boolean isSuspected;

  private boolean hasReadPing;
  private boolean hasAnswered;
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
    waitedTicks = 0;
    isExpecting = false;
    isSuspected = false;
  }

  /** Records an empty frame; returns whether to answer it, at most once in a tick. */
  public boolean pingRead(boolean isRequest) {
    boolean isDue = isRequest && !hasAnswered;
    hasReadPing = true;
    hasAnswered |= isRequest;
    return isDue;
  }

  /** Records that messages were written. */
  public void wrote() {
    unacknowledgedTicks = 0;
    isExpecting |= silentTicks >= RESPONSE_TICKS;
  }

  /** Whether a request for a ping has just remained unanswered for a tick. */
  public boolean raisesSuspicion() {
    return waitedTicks == REQUEST_TICK + 1 && !isSuspected;
  }

  /** Requests a ping at the next tick, because another connection casts doubt on this one. */
  public void suspect() {
    if (waitedTicks < REQUEST_TICK) {
      waitedTicks = REQUEST_TICK - 1;
      isExpecting = true;
      isSuspected = true;
    }
  }

  /** Counts a tick. A connection that is closing always expects something. */
  public Action tick(Duration timeout, boolean isClosing) {
    int data = silentTicks == 0 && !hasReadPing ? 1 : 0;
    dataTicks = (dataTicks << 1 | data) & 0xff;
    unacknowledgedTicks += data;
    hasReadPing = false;
    hasAnswered = false;
    isExpecting |= ++silentTicks >= IDLE_TICKS || isSteady() || isClosing;
    waitedTicks += isExpecting ? 1 : 0;
    if (waitedTicks > Math.max(MIN_TIMEOUT_TICKS, timeout.dividedBy(TICK))) {
      return Action.GIVE_UP;
    } else if (waitedTicks == REQUEST_TICK) {
      return Action.REQUEST_PING;
    } else if (unacknowledgedTicks > 1) {
      // On a slow link, the sender's request for a ping waits behind its data.
      unacknowledgedTicks = 0;
      return Action.PING;
    }
    return Action.NONE;
  }

  private boolean isSteady() {
    return Integer.bitCount(dataTicks) >= STEADY_TICKS;
  }

  /**
   * Returns whether the caller must measure the round trip now. That is repeated only while other
   * messages flow, so that the measurement does not keep an idle connection open.
   */
  public boolean beginProbe(long lastUse, long now) {
    long interval = watched && !isSteady() ? IDLE_PROBE_INTERVAL_NANOS : PROBE_INTERVAL_NANOS;
    if (!(watched || measured) || (probed && lastUse - probedAt < interval)) {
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
