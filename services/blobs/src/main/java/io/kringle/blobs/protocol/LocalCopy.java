package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.Manifest;
import java.util.BitSet;

/**
 * A snapshot of the complete or partial copy of a blob that this node has on disk.
 *
 * @param pieces the indexes of the verified pieces; not modified afterwards
 * @param isDurable whether the copy is marked as one that the ring maintains
 */
public record LocalCopy(Manifest manifest, BitSet pieces, boolean isDurable, boolean isPinned) {

  public boolean isComplete() {
    return pieces.cardinality() == manifest.pieces();
  }
}
