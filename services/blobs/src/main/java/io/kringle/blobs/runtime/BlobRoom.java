package io.kringle.blobs.runtime;

import java.util.concurrent.CompletionStage;

/** Tells the HTTP gateway how much disk space this node has for blobs. Thread-safe. */
public interface BlobRoom {
  /** Returns the bytes that further blobs can take; negative if the disk is fuller than that. */
  CompletionStage<Long> room();
}
