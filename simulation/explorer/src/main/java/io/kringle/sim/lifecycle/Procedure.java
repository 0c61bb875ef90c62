package io.kringle.sim.lifecycle;

import java.util.Locale;

/**
 * The maintenance tasks, such as a restore, that a simulated administrator carries out. Each
 * procedure begins when {@code status} says ok.
 */
enum Procedure {
  /** Restarts each node, and waits for {@code status} in between. */
  ROLLING_RESTART,
  /** Restarts each node as Kubernetes does, which waits only for readiness. */
  UPDATE_IN_PLACE,
  /** Adds a node and stops an old one for good, as a Deployment does. Waits only for readiness. */
  UPDATE_WITH_EXTRA_NODE,
  /** Kills each node, and starts it with an empty disk. */
  REPLACE_DISKS,
  /** Adds a node, and makes an old one leave, until all are new. */
  REPLACE_WITH_EXTRA_NODE,
  /** Makes an old node leave, and adds one, until all are new. */
  REPLACE_WITHOUT_EXTRA_NODE,
  /** Adds or removes nodes. */
  SCALE,
  /** Makes each node leave, and return under its id. */
  LEAVE_AND_RETURN,
  /** Moves nodes to other ids. */
  REBALANCE,
  /** Lets the clocks of one node or of all nodes jump, and corrects them. */
  CLOCK_JUMP,
  /** Takes a backup, destroys the ring, and restores the backup into a new one. */
  RESTORE,
  /** Takes a backup, and merges it after records were deleted by mistake. */
  MERGE,

  /** Raises the number of replicas with a rolling restart, and lowers it again. */
  CHANGE_REPLICAS,
  /** Watches while some disks are completely full for a moment. */
  FULL_DISKS,
  /** Watches while the disk of one node is slow. */
  SLOW_DISK;

  String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
