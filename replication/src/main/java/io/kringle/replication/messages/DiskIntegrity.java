package io.kringle.replication.messages;

/** Tells whether a restarted node has verified that its disk lost no writes. */
public enum DiskIntegrity {
  /** Too few members have replied. */
  UNSURE,

  /** The disk has everything that the node promised. */
  SOUND,

  /** The disk has lost writes. */
  DOUBTED
}
