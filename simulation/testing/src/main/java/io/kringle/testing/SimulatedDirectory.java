package io.kringle.testing;

import io.kringle.node.entry.RingMemory;
import io.kringle.node.files.Identity;
import io.kringle.ring.Id;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.SimulatedDisk;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Simulates the data directory of a node: its id, ring id, remembered peers and records. */
final class SimulatedDirectory {
  private final RandomGenerator random;
  private final SimulatedDisk records = new SimulatedDisk();
  private Identity identity;
  private RingMemory memory = RingMemory.blank();
  private boolean wasInRing;

  /** Creates an empty directory. {@code random} draws incarnations, and what survives a crash. */
  public SimulatedDirectory(Id id, RandomGenerator random) {
    this.random = random;
    identity = new Identity(id, random.nextLong(), Optional.empty());
  }

  public Id id() {
    return identity.id();
  }

  public SimulatedDisk records() {
    return records;
  }

  /** Simulates a crash, which may lose batches that are not yet durable. */
  public void crash() {
    records.crash(random);
  }

  /** Deletes everything. The node starts again with the same id, as a new member of the ring. */
  public void lose() {
    replace(identity.id());
  }

  /** Deletes everything. The node starts again with the given id. */
  void replace(Id id) {
    records.lose();
    memory = RingMemory.blank();
    identity = new Identity(id, random.nextLong(), Optional.empty());
  }

  /** Deletes the records, and changes the id. The node remembers its ring and its peers. */
  void move(Id target) {
    records.lose();
    identity = new Identity(target, random.nextLong(), Optional.empty());
  }

  /** Deletes the records. The node keeps its id, and remembers its ring and its peers. */
  void becomeNewMember() {
    move(id());
  }

  /** Treats a damaged write-ahead log as a real node does at its start. */
  void checkLog() {
    if (records.isLogDamaged()) {
      records.dropDamaged();
    }
  }

  /** Replaces the records and the remembered peers with an earlier copy. */
  void putBack(SimulatedDisk.Copy copy, List<RememberedPeers.Remembered> peers) {
    records.putBack(copy);
    memory = new RingMemory(memory.ring(), new RememberedPeers(peers));
  }

  Identity identity() {
    return identity;
  }

  RingMemory memory() {
    return memory;
  }

  void joinedRing() {
    wasInRing = true;
  }

  /** Returns whether a ring may know the node's address, whatever has happened to its disk. */
  boolean wasInRing() {
    return wasInRing;
  }
}
