package io.kringle.sim;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.SimulatedDisk;
import java.util.List;

/**
 * A copy of a process's data directory, as it was at some moment.
 *
 * @param self the node that it belongs to
 * @param records its storage
 * @param peers that the node remembered
 * @param arcs of which it had replicas
 */
public record DirectoryCopy(
    Peer self,
    SimulatedDisk.Copy records,
    List<RememberedPeers.Remembered> peers,
    List<ArcStatus> arcs) {
  /** Copies the lists. */
  public DirectoryCopy {
    peers = List.copyOf(peers);
    arcs = List.copyOf(arcs);
  }
}
