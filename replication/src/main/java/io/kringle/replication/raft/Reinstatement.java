package io.kringle.replication.raft;

import io.kringle.replication.Integrity;
import io.kringle.replication.messages.LogMessage;
import io.kringle.ring.Peer;

/**
 * Ends the doubt about a replica that has lost writes, once it has applied the log as far as its
 * leader says ({@link DoubtedFollowers}). It waits for the entries to be applied, not only stored,
 * so that an arc that they split off stays in doubt.
 */
public final class Reinstatement {
  private static final long NEVER = Long.MAX_VALUE;

  private final Replica replica;
  private long index = NEVER;

  public Reinstatement(Replica replica) {
    this.replica = replica;
  }

  public void listen(MessageDispatcher inbox) {
    inbox.on(LogMessage.Reinstate.class, this::received);
  }

  private void received(Peer from, LogMessage.Reinstate message) {
    if (message.term() == replica.term()
        && replica.leader().filter(from::equals).isPresent()
        && replica.node.disk().filter(disk -> disk.bootId() == message.bootId()).isPresent()) {
      expectAt(message.index());
    }
  }

  /** Sets the index at which the replica is intact. */
  public void expectAt(long intactIndex) {
    index = intactIndex;
    applied();
  }

  /** Forgets that index, after a further loss. */
  public void cancel() {
    index = NEVER;
  }

  /** Whether a leader has confirmed that the replica lacks nothing but entries of its log. */
  public boolean isExpected() {
    return index != NEVER;
  }

  public void applied() {
    if (replica.applied() >= index && replica.integrity() != Integrity.DIVERGED) {
      index = NEVER;
      replica.node.doubts.clear(replica.range());
    }
  }
}
