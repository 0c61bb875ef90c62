package io.kringle.sim;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;

/**
 * A copy of the data directory of a simulated node.
 *
 * @param self the node that owns the directory
 * @param records the storage
 * @param peers the remembered peers
 * @param arcs the arcs of which the node had replicas
 */
public record DirectoryCopy(
    Peer self,
    SimulatedDisk.Copy records,
    List<RememberedPeers.Remembered> peers,
    List<ArcStatus> arcs) {
  public DirectoryCopy {
    peers = List.copyOf(peers);
    arcs = List.copyOf(arcs);
  }
}
