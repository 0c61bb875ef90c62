package io.kringle.sim;

import io.kringle.ring.Peer;
import java.time.Duration;

/** A simulated computer that runs one node at a time, and into which faults are injected. */
public interface Machine {
  /** Returns the current or latest identity of the node. */
  Peer self();

  /** Returns whether the process runs. */
  boolean isUp();

  /** Returns whether the process runs, and is not paused. */
  boolean isAwake();

  /** Returns whether the node is in the ring. */
  boolean isActive();

  /** Starts the process, unless it runs. */
  void startIfDown();

  /** Kills the process if it runs, which resets its connections. */
  void kill();

  /** Ends the process if it runs, as a power cut does: without notice to its peers. */
  void vanish();

  /** Pauses the process if it runs, as a long garbage collection does. */
  void pause(Duration duration);

  /** Starts to stop the process gracefully. */
  void stop();

  /** Starts to take the node out of the ring with its data, unless the other nodes need it. */
  void drain();

  /**
   * Erases the disk of a machine whose process is down.
   *
   * @param keepsId whether the node returns with its id, or with a new id at the same address
   */
  void loseDisk(boolean keepsId);
}
