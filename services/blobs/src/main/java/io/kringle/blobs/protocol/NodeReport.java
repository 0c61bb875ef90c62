package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.Copy;
import io.kringle.ring.Peer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The blob copies that one node has reported to a catalog shard's leader since it started. */
final class NodeReport {
  final long session;
  final Map<BlobId, Copy> copies = new LinkedHashMap<>();

  /**
   * The blobs that the next report must look at, even if their copies have not changed. Includes
   * every blob about which the catalog has something to tell the node.
   */
  final Set<BlobId> open = new LinkedHashSet<>();

  Peer node;
  long sequence;

  /** Whether the latest report is known to be no delayed copy. Only then can it be renewed. */
  boolean isRenewable;

  /** Whether the leader has dropped this report, which then confirms nothing. */
  boolean isDropped;

  /** The time of the latest report, for which the node has looked at its disk. */
  long reportedAt;

  /** The time of the latest report or renewal. */
  long heardAt;

  NodeReport(Peer node, long session) {
    this.node = node;
    this.session = session;
  }
}
