package io.kringle;

/** What a member does with its data when it {@linkplain Kringle#stop stops}. */
public enum OnStop {
  /**
   * Hands its records and blobs over to the other nodes. If it starts again, it receives its share
   * again. The default for a node whose records end with its process.
   */
  LEAVE,

  /**
   * Stays a replica of its records for {@code kringle.keep-place}, so that a restart moves no data.
   * The default for a node that keeps its records in a data directory.
   */
  KEEP_PLACE
}
