package io.kringle.replication.messages;

/** The result of a node's check of its own disk since its start. */
public enum DiskIntegrity {
  /** Too few members have replied. */
  UNSURE,

  /** The disk has everything that the node promised. */
  SOUND,

  /** The disk has lost writes. */
  DOUBTED
}
