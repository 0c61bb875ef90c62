package io.kringle.node.entry;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.membership.RememberedPeers;
import java.util.Optional;

/**
 * Remembers which ring a node belongs to, and its peers, while the process lives. It outlasts every
 * restart within the process, with or without a data directory. The node's instances and their
 * supervisor use it in turn.
 */
public final class RingMemory {
  private volatile Optional<Id> ring;
  private volatile RememberedPeers peers;
  private volatile Optional<Endpoint> claimant = Optional.empty();

  /** Creates the memory of a process from what its data directory holds. */
  public RingMemory(Optional<Id> ring, RememberedPeers peers) {
    this.ring = ring;
    this.peers = peers;
  }

  /** Returns the memory of a process that has never been in a ring. */
  public static RingMemory blank() {
    return new RingMemory(Optional.empty(), new RememberedPeers());
  }

  /** Returns the ring that the node has last entered. */
  public Optional<Id> ring() {
    return ring;
  }

  /** Returns the peers, which the running instance keeps up to date. */
  public RememberedPeers peers() {
    return peers;
  }

  /**
   * Returns the ring to which the next instance must return. A ring has ceased to exist only if
   * this node was its last member and has lost its records. A peer that does not respond is still a
   * member.
   */
  public Optional<Id> ringToResume(boolean keepsRecords) {
    return ring.filter(any -> keepsRecords || peers.size() > 0);
  }

  /** Notes the member of another ring through which the next instance joins that ring. */
  public void claimedBy(Endpoint member) {
    claimant = Optional.of(member);
  }

  Optional<Endpoint> claimant() {
    return claimant;
  }

  void entered(Id ringId) {
    ring = Optional.of(ringId);
    claimant = Optional.empty();
  }

  /** Forgets a ring that has been abandoned or replaced. Only between two instances. */
  public void forget() {
    ring = Optional.empty();
    peers = new RememberedPeers();
  }
}
