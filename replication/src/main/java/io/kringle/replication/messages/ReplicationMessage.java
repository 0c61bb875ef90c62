package io.kringle.replication.messages;

import io.kringle.replication.Integrity;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.ring.Links;
import java.util.Optional;

/** A message between the members of a Raft group. Each subject has a sealed subtype. */
public interface ReplicationMessage extends Links.DirectMessage {
  long arc();

  /** Returns the generation of the sender's newest configuration. */
  long generation();

  long term();

  /**
   * A message that others rely on, so that its sender must never forget it. It carries the state of
   * the sender's disk, which includes everything that the message asserts.
   */
  interface Promise extends ReplicationMessage {
    /** Returns the state of the disk; empty until {@link #on} adds it, when the message is sent. */
    Optional<DiskState> disk();

    Promise on(DiskState disk);

    /** Returns the integrity of the sender's replica. */
    default Integrity integrity() {
      return disk().isPresent() ? disk().get().integrity() : Integrity.INTACT;
    }
  }
}
