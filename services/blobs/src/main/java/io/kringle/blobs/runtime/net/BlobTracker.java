package io.kringle.blobs.runtime.net;

import io.kringle.blobs.messages.BlobId;
import io.kringle.common.access.Grant;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lets a {@link BlobEngine} find other nodes that have or want a blob. Thread-safe. */
@FunctionalInterface
public interface BlobTracker {

  /**
   * Announces this node to the owner of the blob's id.
   *
   * @param isComplete whether this node has all pieces
   * @return a sample of the other peers. It ends with sources that the catalog has named, so an
   *     idle holder need not announce itself
   */
  CompletionStage<List<Peer>> announce(BlobId id, boolean isComplete);

  /** Completes normally if a grant permits downloading a blob, and fails otherwise. */
  default CompletionStage<Boolean> permitReading(Grant grant, BlobId id) {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("serves no clients"));
  }

  /** Tells the catalog now that a copy on this node is gone or damaged. Does not block. */
  default void reportCopies() {}
}
