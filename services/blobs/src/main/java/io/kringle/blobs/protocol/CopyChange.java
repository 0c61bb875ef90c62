package io.kringle.blobs.protocol;

/** What a node does with one of its copies after a response of the catalog. */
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
