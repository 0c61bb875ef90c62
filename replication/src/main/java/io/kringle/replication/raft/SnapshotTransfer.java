package io.kringle.replication.raft;

import io.kringle.replication.messages.SnapshotMessage;
import java.util.Optional;

/** The Raft leader's handle on a snapshot that it is sending to one follower. */
public interface SnapshotTransfer {
  void begin();

  /** Schedules a retransmission. */
  void repeat();

  /** Ends the transfer, complete or not. */
  void end();

  /** Whether a sent message is unacknowledged. */
  boolean isAwaiting();

  /** Whether the receiver has not answered the offer yet. */
  boolean isOffering();

  /** Whether the receiver has accepted the offer. */
  boolean isAccepted();

  /** Whether a sent message must be lost, whatever the receiver has replied to other messages. */
  boolean isOverdue();

  /** Whether a split or a log compaction has invalidated the transfer. */
  boolean isOutdated();

  /** Returns the index after which this or an earlier leader's transfer needs the log. */
  long needed(long inherited);

  /** Handles the receiver's status; returns whether the transfer is complete. */
  boolean onStatus(SnapshotMessage.SnapshotStatus reply);

  /** Tells an operator how far the transfer is; empty until that is known. */
  Optional<String> describeProgress();
}
