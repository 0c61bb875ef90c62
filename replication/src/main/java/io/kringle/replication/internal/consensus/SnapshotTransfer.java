package io.kringle.replication.internal.consensus;

import io.kringle.replication.messages.SnapshotMessage;

/** An arc's records on their way to one member, as its leader sees it. */
public interface SnapshotTransfer {
  /** Asks for a turn. */
  void begin();

  /** Asks for a turn to send again what may have been lost. */
  void repeat();

  /** Gives up, or has done. */
  void end();

  /** Whether something was sent that is not answered, so that it may have been lost. */
  boolean isAwaiting();

  /**
   * Whether it certainly was: nothing has been said to it for long, whatever the receiver has said
   * meanwhile to other messages.
   */
  boolean isOverdue();

  /**
   * Whether a split has moved the border meanwhile, so that the transfer is of an arc that is no
   * more; or the log was cut.
   */
  boolean isOutdated();

  /**
   * The log after this index is needed.
   *
   * @param inherited what may be needed by a transfer that was begun by another leader
   */
  long needed(long inherited);

  /**
   * The receiver says where it stands.
   *
   * @return whether it has all that the transfer is to bring
   */
  boolean onStatus(SnapshotMessage.SnapshotStatus reply);
}
