package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.Manifest;
import java.util.BitSet;

/**
 * A snapshot of the complete or partial copy of a blob that this node has on disk.
 *
 * @param pieces the indexes of the verified pieces; not modified afterwards
 * @param isDurable whether the copy is marked as one that the ring maintains
 * @param isProvisional whether the copy was created for a put, and this node has not learned since
 *     that the blob is visible
 */
public record LocalCopy(
    Manifest manifest, BitSet pieces, boolean isDurable, boolean isPinned, boolean isProvisional) {

  public boolean isComplete() {
    return pieces.cardinality() == manifest.pieces();
  }
}
