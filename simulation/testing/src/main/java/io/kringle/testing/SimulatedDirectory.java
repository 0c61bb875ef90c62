package io.kringle.testing;

import io.kringle.node.files.Identity;
import io.kringle.ring.Id;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.SimulatedDisk;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What a node on a {@link SimulatedHost} keeps when it stops, as a real one does in its data
 * directory: its id, its ring, the peers that it remembers, and its records.
 */
final class SimulatedDirectory {
  private final RandomGenerator random;
  private final SimulatedDisk records = new SimulatedDisk();
  private Identity identity;
  private RememberedPeers peers = new RememberedPeers();

  /**
   * The directory of a node that has never run.
   *
   * @param random draws incarnations, and what a crash leaves
   */
  public SimulatedDirectory(Id id, RandomGenerator random) {
    this.random = random;
    identity = new Identity(id, random.nextLong(), Optional.empty());
  }

  /** The node's place on the ring. */
  public Id id() {
    return identity.id();
  }

  /** The disk, to be made slow or full. */
  public SimulatedDisk records() {
    return records;
  }

  /** The node has died: some of what was not yet durable is gone. */
  public void crash() {
    records.crash(random);
  }

  /** Deletes everything. The node starts again with the same id, as a new member of the ring. */
  public void lose() {
    records.lose();
    peers = new RememberedPeers();
    identity = new Identity(identity.id(), random.nextLong(), Optional.empty());
  }

  Identity identity() {
    return identity;
  }

  RememberedPeers peers() {
    return peers;
  }

  void joinedRing(Id ring) {
    identity = identity.inRing(ring);
  }
}
