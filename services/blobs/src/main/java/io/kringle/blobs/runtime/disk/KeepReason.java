package io.kringle.blobs.runtime.disk;

/** A reason why a node must not evict its copy of a blob. */
public enum KeepReason {
  /** The copy is one of those that the ring maintains. */
  DURABLE,
  /** The application has pinned the blob on this node. */
  PINNED
}
