package io.kringle.replication.arcs;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.raft.Leadership;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.List;

/** Tells this node's Raft groups when nodes join or leave the ring, or fail. */
public record RingObserver(ReplicationContext node, RaftGroups groups, RecoveryFencing fencing)
    implements RingListener {

  @Override
  public void joined() {
    groups.all().forEach(group -> group.absenceNotices.announce(Duration.ZERO));
  }

  @Override
  public void leafSetChanged(LeafSet before, LeafSet after) {
    for (RaftGroup group : List.copyOf(groups.all())) {
      group.leadership().ifPresent(Leadership::reconcile);
    }
  }

  @Override
  public void arrived(Peer peer) {
    node.leavingPeers.remove(peer);
    node.liveness.markAlive(peer);
    if (node.absences.hasNotice(peer)) {
      node.absences.remove(peer);
      groups.all().forEach(group -> group.leadership().ifPresent(lead -> lead.returned(peer)));
    }
    fencing.arrived(peer);
  }

  @Override
  public void met(Peer peer) {
    node.liveness.markAlive(peer);
  }

  @Override
  public void lost(Peer peer) {
    node.liveness.markLost(peer, node.world.now());
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    node.noteDeparture(peer);
    if (!node.ring.isFailed(peer.id()) && !node.absences.contains(peer)) {
      node.leavingPeers.add(peer, node.world.now());
    }
    for (RaftGroup group : List.copyOf(groups.all())) {
      group.election.checkLeader();
    }
  }
}
