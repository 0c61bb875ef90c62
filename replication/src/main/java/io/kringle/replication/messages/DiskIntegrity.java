package io.kringle.replication.messages;

/** What a node knows of its own disk since it has started. */
public enum DiskIntegrity {
  /** Too few of its fellow members have told it. */
  UNSURE,

  /** Nothing is missing that it has promised. */
  SOUND,

  /** Something is. */
  DOUBTED
}
