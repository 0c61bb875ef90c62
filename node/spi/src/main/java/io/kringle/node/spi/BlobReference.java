package io.kringle.node.spi;

import java.util.Optional;

/**
 * A stored item that refers to a blob (a large file), whose content a backup must include. A backup
 * with blobs is complete only if it has the content for each such item.
 */
public interface BlobReference {
  /** Returns the id of the blob; empty if applications cannot see the blob yet. */
  Optional<String> referencedBlob();

  /** Returns the name that the item gives to the blob; empty if the item describes the blob. */
  default Optional<String> blobName() {
    return Optional.empty();
  }
}
