package io.kringle;

import java.util.BitSet;
import java.util.List;

/**
 * The description of a blob, and the nodes that store it or are downloading it.
 *
 * @param info the description
 * @param nodes the holders of durable copies, followed by a bounded number of other nodes
 */
public record BlobStatus(BlobInfo info, List<Copy> nodes) {

  /** Copies the list. */
  public BlobStatus {
    nodes = List.copyOf(nodes);
  }

  /**
   * One node's complete or partial copy of a blob.
   *
   * @param node the id of the node
   * @param name the name of the node
   * @param durable whether this is one of the copies that the ring maintains
   * @param pinned whether the copy is pinned
   * @param pieces the indexes of the verified pieces
   */
  public record Copy(String node, String name, boolean durable, boolean pinned, BitSet pieces) {
    /** Returns the number of verified pieces. */
    public int pieceCount() {
      return pieces.cardinality();
    }
  }
}
