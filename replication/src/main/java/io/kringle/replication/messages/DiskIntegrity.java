package io.kringle.replication.messages;

/** What a node has found out since its start about whether its disk has lost writes. */
public enum DiskIntegrity {
  /** Too few members have replied. */
  UNSURE,

  /** The disk has everything that the node promised. */
  SOUND,

  /** The disk has lost writes. */
  DOUBTED
}
