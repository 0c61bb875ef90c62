package io.kringle.replication.arcs;

import io.kringle.replication.context.MemberDisks.Disk;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.DiskState;
import io.kringle.ring.Peer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects peers whose disks have lost writes, ignores their votes and acknowledgements, and tells
 * them how far their storage once was. This is the answering side of {@link DiskCheck}.
 */
public final class PeerDiskCheck {
  private final ReplicationContext node;
  private final Collection<RaftGroup> groups;
  private final DiskCheck own;

  /** The two-voter arcs in which a member is trusted although its disk has lost writes. */
  private final Set<Relied> relied = new LinkedHashSet<>();

  private record Relied(Disk member, long bootId, long arc) {}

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
    long peerBootId = promise.disk().get().bootId();
    Optional<Long> lost = node.memberDisks.checkForLoss(from, promise.disk().get());
    if (lost.isEmpty()) {
      return true;
    }
    Optional<RaftGroup> pair = own.pair(promise.arc(), from);
    if (pair.isPresent()) {
      rely(pair.get(), from, peerBootId);
    } else {
      reply(from, peerBootId, lost.get());
    }
    return pair.isPresent();
  }

  /** Trusts a member from now on, but forgets its earlier log. */
  private void rely(RaftGroup pair, Peer member, long peerBootId) {
    Relied now = new Relied(Disk.of(member), peerBootId, pair.replica.arc);
    if (!relied.contains(now)) {
      relied.removeIf(each -> each.bootId() != peerBootId && each.member().equals(now.member()));
      relied.removeIf(
          each -> !node.replicas.isGroupMember(each.member().id(), each.member().incarnation()));
      relied.add(now);
      pair.leadership().ifPresent(lead -> lead.forget(member));
    }
  }

  private void reply(Peer to, long peerBootId, long sequence) {
    List<Long> sparing = sequence > 0 ? sparing(to) : List.of();
    node.transmit(to, new DiskMessage.RestartReply(peerBootId, sequence, own.integrity(), sparing));
  }

  /** Returns the arcs that this node leads and that can spare the voter's records. */
  private List<Long> sparing(Peer voter) {
    return groups.stream()
        .filter(group -> group.replica.configuration().votes(voter))
        .filter(group -> group.leadership().filter(lead -> lead.canSpare(voter)).isPresent())
        .map(group -> group.replica.arc)
        .limit(DiskMessage.RestartReply.MAX_SPARING)
        .toList();
  }

  public void onRestartNotice(Peer from, DiskMessage.RestartNotice message) {
    DiskState state = new DiskState(message.bootId(), message.start(), message.start());
    long lost = node.memberDisks.checkForLoss(from, state).orElse(0L);
    if (lost > 0 && message.lossAccepted()) {
      node.memberDisks.acceptLoss(from, state);
      groups.forEach(group -> group.leadership().ifPresent(lead -> lead.forget(from)));
    }
    node.doubtedMembers.onReport(from, message.doubted());
    reply(from, message.bootId(), lost);
    own.witnesses.queryAgain(from);
  }
}
