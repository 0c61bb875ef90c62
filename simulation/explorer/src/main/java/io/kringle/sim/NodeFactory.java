package io.kringle.sim;

import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;

/**
 * Creates the nodes of a simulated cluster, and decides which faults the simulation may inject into
 * them.
 */
public interface NodeFactory<N extends NodeUnderTest> {
  /**
   * Creates the node for one start of a process.
   *
   * @param remembered the peers from before the start; the node keeps them up to date
   */
  N assemble(World world, Peer self, RememberedPeers remembered, SimulatedDisk disk);

  /** Returns whether the next new process persists its records, and with them its incarnation. */
  boolean keepsRecords();

  /** Returns whether all guarantees still hold if this process loses its disk. */
  boolean mayLoseDisk(SimulatedProcess<N> process, List<SimulatedProcess<N>> all);

  /** Returns whether the other nodes have enough copies of everything on this disk. */
  boolean isReplaceable(Peer self, SimulatedDisk disk);

  /** Returns whether all processes that are down must be restarted when the faults stop. */
  boolean needsAllProcesses();
}
