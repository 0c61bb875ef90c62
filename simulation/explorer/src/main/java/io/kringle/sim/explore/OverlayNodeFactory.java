package io.kringle.sim.explore;

import io.kringle.ring.Codec;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.sim.NodeFactory;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.overlay.LookupHistory;
import io.kringle.sim.overlay.OverlayNode;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;

/** Creates simulated nodes that have only the ring and routing layers. */
record OverlayNodeFactory(Codec codec, SeededRandom random, LookupHistory lookups)
    implements NodeFactory<OverlayNode> {

  @Override
  public OverlayNode assemble(
      World world, Peer self, RememberedPeers remembered, SimulatedDisk disk) {
    return new OverlayNode(
        world, codec, self, remembered, SecureRoutingConfig.NONE, lookups.handlerAt(self));
  }

  @Override
  public boolean keepsRecords() {
    return random.chance(0.5);
  }

  @Override
  public boolean mayLoseDisk(
      SimulatedProcess<OverlayNode> process, List<SimulatedProcess<OverlayNode>> all) {
    return true;
  }

  @Override
  public boolean isReplaceable(Peer self, SimulatedDisk disk) {
    return true;
  }

  @Override
  public boolean needsAllProcesses() {
    return false;
  }
}
