package io.kringle.replication.messages;

import io.kringle.ring.Message;
import java.util.Optional;

/**
 * What members of one arc's group say to each other. Each subject has a sealed interface of its
 * own.
 */
public interface ReplicationMessage extends Message {
  /** The arc's number. */
  long arc();

  /** The newest configuration that the sender knows of. */
  long generation();

  /** The sender's term. */
  long term();

  /**
   * Something that others rely on, so that its sender must not forget it. It goes with the state of
   * the sender's disk, which contains all that it says; an older node leaves that out.
   */
  interface Promise extends ReplicationMessage {
    /** The sender's. */
    Optional<DiskState> disk();

    /** The same with that state. */
    Promise on(DiskState disk);
  }
}
