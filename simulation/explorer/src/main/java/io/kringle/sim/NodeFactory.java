package io.kringle.sim;

import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.SimulatedDisk;
import java.util.List;

/** Which layers an exploration is of, and what faults may do to them. */
public interface NodeFactory<N extends NodeUnderTest> {
  /**
   * The layers of one life of a process.
   *
   * @param remembered the peers that it knew before; kept up to date
   * @param disk what it has kept of its records
   */
  N assemble(World world, Peer self, RememberedPeers remembered, SimulatedDisk disk);

  /** Whether the next new process keeps its records, and with them its incarnation. */
  boolean keepsRecords();

  /** Whether nothing that was promised is lost if one of all processes loses its disk. */
  boolean mayLoseDisk(SimulatedProcess<N> process, List<SimulatedProcess<N>> all);

  /** Whether of everything that a process has on its disk the others have enough without it. */
  boolean isReplaceable(Peer self, SimulatedDisk disk);

  /** Whether the processes that are down when the faults stop are all started again. */
  boolean needsAllProcesses();
}
