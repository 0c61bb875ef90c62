package io.kringle.replication;

import io.kringle.ring.Arc;
import io.kringle.ring.Peer;
import java.util.List;

/**
 * The storage and memory that the replicas of one node share. Call it within a step of the node.
 */
public interface LocalStorage {

  /** Returns a new loader, for an activity that no request starts. */
  ItemLoader newLoader();

  /** Returns the budget that all in-memory state of this node's leaders shares. */
  LeaderMemory memory();

  /** Returns the space that the storage has left. */
  StorageSpace space();

  /** Returns the approximate size of all data in the storage; 0 if it is unknown. */
  long storedBytes();

  /** Asks the storage to free the space of deleted data, although it is not low yet. */
  void reclaimSpace();

  /** An arc, and the nodes that store it or are receiving it. */
  record Placement(Arc arc, List<Peer> members) {}
}
