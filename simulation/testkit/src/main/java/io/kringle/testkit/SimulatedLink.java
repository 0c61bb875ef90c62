package io.kringle.testkit;

import org.jspecify.annotations.Nullable;

/**
 * One direction of a simulated connection. It caches the state that the sender needs for each
 * message.
 *
 * <p>Invariant: {@code back} is the opposite direction once the receiver has been reached over this
 * link. It may have been closed since.
 */
final class SimulatedLink implements SimulatedNetwork.Link {
  private final SimulatedNode to;
  private final long latency;
  private @Nullable SimulatedLink back;
  private long busyUntil;
  private long lastArrival;
  private boolean open = true;

  /** Whether the connection was closed to make room. The link remains, to keep the order. */
  boolean isReleased;

  SimulatedLink(SimulatedNode to, long latency) {
    this.to = to;
    this.latency = latency;
  }

  /** The node instance at the receiving end. */
  SimulatedNode to() {
    return to;
  }

  @Override
  public long latency() {
    return latency;
  }

  @Override
  public long through(long now, long nanos) {
    busyUntil = Math.max(busyUntil, now) + nanos;
    return busyUntil;
  }

  @Override
  public long inOrder(long earliest) {
    lastArrival = Math.max(lastArrival, earliest);
    return lastArrival;
  }

  /** Opens the opposite direction, unless it is open. */
  void answer(SimulatedNode from) {
    SimulatedLink before = back;
    if (before == null || !before.open || before.isReleased) {
      back = to.link(from);
    }
  }

  void close() {
    open = false;
  }
}
