package io.kringle.blobs.protocol;

/** What the blob catalog tells a node to do with its copy of a blob, such as keep or delete it. */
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
