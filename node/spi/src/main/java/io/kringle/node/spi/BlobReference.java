package io.kringle.node.spi;

import java.util.Optional;

/**
 * An item of a replicated collection that promises the content of a blob. A backup with blobs is
 * complete only if it has the content for each such item.
 */
public interface BlobReference {
  /** Returns the id of the blob; empty if applications cannot see the blob yet. */
  Optional<String> referencedBlob();

  /** Returns the name that the item gives to the blob; empty if the item describes the blob. */
  default Optional<String> blobName() {
    return Optional.empty();
  }
}
