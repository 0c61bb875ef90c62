package io.kringle.blobs.runtime;

import java.util.concurrent.CompletionStage;

/** Measures the disk of a node for its gateway. Thread-safe. */
public interface BlobRoom {
  /** Returns the bytes that further blobs can take; negative if the disk is fuller than that. */
  CompletionStage<Long> room();
}
