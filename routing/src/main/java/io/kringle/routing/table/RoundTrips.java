package io.kringle.routing.table;

import io.kringle.common.BoundedMap;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Estimates the round-trip time to each peer from its acknowledgements, smoothed as in TCP (RFC
 * 6298, section 2). The first sample is trusted more than in TCP: that halves the typical time
 * until a reroute, and a mistake costs only one message. A sample may include the acknowledgement
 * delay. For an unmeasured peer, the estimate comes from other nodes' reports. Bounded: the oldest
 * estimate is evicted first.
 */
public final class RoundTrips {
  public static final int MAX_PEERS = 4_096;

  private static final long INITIAL_TIMEOUT = Duration.ofMillis(300).toNanos();

  /** Shorter than a peer's GC pause: an early reroute only causes a duplicate, which is dropped. */
  private static final long MIN_TIMEOUT = Duration.ofMillis(30).toNanos();

  /** Caps the estimates that other nodes report. */
  private static final long MAX_ESTIMATE = Duration.ofHours(1).toNanos();

  private static final long MAX_TIMEOUT = Duration.ofSeconds(1).toNanos();

  /** The time for which a timeout stays raised without further evidence that the peer is slow. */
  static final long BACK_OFF_LIFETIME = Duration.ofMinutes(1).toNanos();

  private final LongSupplier clock;
  private final long ackDelay;
  private final Map<Id, Estimate> estimates = new BoundedMap<>(MAX_PEERS);
  private final Congestion congestion = new Congestion();

  /** Creates empty estimates; {@code clock} returns monotonic nanoseconds. */
  public RoundTrips(LongSupplier clock, Duration ackDelay) {
    this.clock = clock;
    this.ackDelay = ackDelay.toNanos();
  }

  public void sample(Id peer, long nanos) {
    Estimate known = estimates.get(peer);
    if (known != null && known.measured) {
      known.add(nanos);
    } else {
      estimates.put(peer, new Estimate(nanos, true));
    }
    congestion.acknowledged(peer, nanos, timeout(peer), clock.getAsLong());
  }

  /** Notes a hop that has timed out, whose acknowledgement may still come. */
  public void timedOut(Id peer, long sequence, long sentAt) {
    congestion.timedOut(peer, sequence, sentAt);
  }

  /** Notes an acknowledgement for which no hop waits. */
  public void acknowledgedLate(Id peer, long sequence) {
    congestion.acknowledgedLate(peer, sequence, clock.getAsLong());
  }

  /** Sets an estimate from another node's report, unless the peer was measured. */
  public void estimate(Id peer, long nanos) {
    if (!isMeasured(peer)) {
      estimates.put(peer, new Estimate(Math.max(0, Math.min(MAX_ESTIMATE, nanos)), false));
    }
  }

  /** Returns the round-trip time in nanoseconds, if it is known. */
  public OptionalLong to(Id peer) {
    Estimate estimate = estimates.get(peer);
    return estimate == null ? OptionalLong.empty() : OptionalLong.of(estimate.smoothed);
  }

  void forget(Id peer) {
    estimates.remove(peer);
  }

  public boolean isMeasured(Id peer) {
    Estimate estimate = estimates.get(peer);
    return estimate != null && estimate.measured;
  }

  /** Whether {@code candidate} has an estimate, and {@code held} has none or a longer one. */
  boolean isNearer(Id candidate, Id held) {
    Estimate its = estimates.get(candidate);
    if (its == null) {
      return false;
    }
    Estimate other = estimates.get(held);
    return other == null || its.smoothed < other.smoothed;
  }

  /** Returns the {@link #timeout} of a hop, or up to 10 s if the peer has lately taken longer. */
  public long hopTimeout(Id peer) {
    return Math.max(timeout(peer), congestion.timeout(peer, clock.getAsLong()));
  }

  /** Returns the acknowledgement timeout in nanoseconds: from 30 ms plus the ack delay, to 1 s. */
  public long timeout(Id peer) {
    Estimate estimate = estimates.get(peer);
    long wanted = estimate == null ? INITIAL_TIMEOUT : estimate.timeout(clock.getAsLong());
    return Math.min(MAX_TIMEOUT, Math.max(MIN_TIMEOUT, wanted) + ackDelay);
  }

  /**
   * Doubles a peer's timeout until its next sample (RFC 6298, section 5.5), for at most a minute,
   * so that a peer that has become slow does not count as silent forever.
   */
  public void late(Id peer) {
    Estimate estimate = estimates.get(peer);
    if (estimate != null) {
      estimate.backOff(clock.getAsLong());
    }
  }

  private static final class Estimate {
    private static final int MAX_DOUBLINGS = 5;

    private final boolean measured;
    private long smoothed;
    private long deviation;
    private int doublings;
    private long doubledAt;

    Estimate(long first, boolean measured) {
      this.measured = measured;
      smoothed = first;
      deviation = first / 8;
    }

    void add(long nanos) {
      doublings = 0;
      deviation += (Math.abs(nanos - smoothed) - deviation) / 4;
      smoothed += (nanos - smoothed) / 8;
    }

    void backOff(long now) {
      doublings = Math.min(doublings(now) + 1, MAX_DOUBLINGS);
      doubledAt = now;
    }

    private int doublings(long now) {
      return now - doubledAt > BACK_OFF_LIFETIME ? 0 : doublings;
    }

    long timeout(long now) {
      return Math.max(MIN_TIMEOUT, smoothed + 4 * deviation) << doublings(now);
    }
  }
}
