package io.kringle.replication.arcs;

import io.kringle.replication.Integrity;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.ring.Peer;
import java.util.Collection;
import java.util.Optional;

/**
 * Detects peers whose disks have lost writes, ignores their votes and acknowledgements, and tells
 * them how far their storage once was. This is the answering side of {@link DiskCheck}.
 */
public final class PeerDiskCheck {
  private final ReplicationContext node;

  private final Collection<RaftGroup> groups;
  private final DiskCheck own;

  public PeerDiskCheck(ReplicationContext node, Collection<RaftGroup> groups, DiskCheck own) {
    this.node = node;
    this.groups = groups;
    this.own = own;
  }

  /** Whether a promise can be trusted; if not, its sender is notified. */
  public boolean isReliable(Peer from, ReplicationMessage.Promise promise) {
    if (promise.disk().isEmpty()) {
      return true;
    }
    DiskState disk = promise.disk().get();
    Optional<Long> lost = check(from, disk);
    if (lost.isPresent()) {
      node.transmit(from, new DiskMessage.RestartReply(disk.bootId(), lost.get()));
    }
    return lost.isEmpty();
  }

  /** A member that has lost writes may have lost a whole replica, whose idle leader must ask. */
  private Optional<Long> check(Peer member, DiskState disk) {
    boolean admitsLoss = node.memberDisks.hasJumped(member, disk);
    Optional<Long> lost = node.memberDisks.checkForLoss(member, disk);
    if (admitsLoss) {
      groups.forEach(group -> group.leadership().ifPresent(lead -> lead.forget(member)));
    }
    return lost;
  }

  public void onRestartNotice(Peer from, DiskMessage.RestartNotice message) {
    DiskState state =
        new DiskState(message.bootId(), message.start(), message.start(), Integrity.INTACT);
    long lost = check(from, state).orElse(0L);
    node.transmit(from, new DiskMessage.RestartReply(message.bootId(), lost));
    own.witnesses.queryAgain(from);
  }
}
