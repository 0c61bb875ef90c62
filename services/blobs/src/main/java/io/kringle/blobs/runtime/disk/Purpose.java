package io.kringle.blobs.runtime.disk;

/** The reason for which a node keeps a copy of a blob. */
public enum Purpose {
  /** The copy may be evicted. Leaves the other marks as they are. */
  CACHE,
  /** The application has pinned the copy on this node. */
  PINNED,
  /** The copy is one of those that the ring maintains. */
  DURABLE
}
