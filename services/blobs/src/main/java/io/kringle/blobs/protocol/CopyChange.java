package io.kringle.blobs.protocol;

/** The change that a response of the catalog requires of a local copy. */
public enum CopyChange {
  /** Removes the provisional mark. */
  ESTABLISH,
  /** Marks a complete copy as durable, so that it is not evicted. */
  PROTECT,
  /** Turns a durable copy into cache. */
  RELEASE,
  /** Deletes the copy if it is still provisional and not pinned. */
  ABANDON,
  DELETE
}
