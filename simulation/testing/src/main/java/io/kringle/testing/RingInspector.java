package io.kringle.testing;

import io.kringle.node.LiveNode;
import io.kringle.node.NodeStack;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.Peer;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;

/** Looks inside the nodes of a simulated ring, for Kringle's own checks. */
public final class RingInspector {

  private RingInspector() {}

  /** Returns the protocol layers of a node, which must only be read. */
  public static NodeStack stack(SimulatedRing<?> ring, int node) {
    return ring.up(node).instance().stack();
  }

  /** Returns the storage of a node, which must only be read. */
  public static ArcStorage storage(SimulatedRing<?> ring, int node) {
    return ring.up(node).instance().records();
  }

  /** Returns the number of a node's open connections with members. */
  public static int connections(SimulatedRing<?> ring, int node) {
    return ring.up(node).instance().node().openConnections();
  }

  /** Returns the arcs that a node stores. */
  public static List<ArcStatus> arcs(SimulatedRing<?> ring, int node) {
    return ring.up(node).instance().stack().records().countedArcs();
  }

  /** Returns the identity of a member, or the one with which it will start if it is down. */
  public static Peer self(SimulatedRing<?> ring, int node) {
    SimulatedMember<?> member = ring.member(node);
    return new Peer(member.id(), member.endpoint(), member.directory().identity().incarnation());
  }

  /** Returns the disk of a node, which may be down. */
  public static SimulatedDisk disk(SimulatedRing<?> ring, int node) {
    return ring.member(node).directory().records();
  }

  /** Returns whether the disk of a node names a ring, to which the node will return. */
  public static boolean remembersRing(SimulatedRing<?> ring, int node) {
    return ring.member(node).remembersRing();
  }

  /** Returns how often an operation of a node's API has got a second result. */
  public static long repeatedResults(SimulatedRing<?> ring, int node) {
    return ((LiveNode) ring.node(node)).calls().timers().repeatedResults();
  }
}
