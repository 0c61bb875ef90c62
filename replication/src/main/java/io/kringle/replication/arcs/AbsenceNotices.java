package io.kringle.replication.arcs;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.MemberMessage.AwayReply;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.raft.Leadership;
import io.kringle.replication.raft.MessageDispatcher;
import io.kringle.replication.raft.Replica;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Optional;

/** Lets the nodes of a Raft group tell each other that they will be away temporarily. */
public final class AbsenceNotices {
  private final RaftGroup group;
  private final Replica replica;
  private final ReplicationContext node;

  AbsenceNotices(RaftGroup group) {
    this.group = group;
    this.replica = group.replica;
    this.node = replica.node;
  }

  void listen(MessageDispatcher inbox) {
    inbox.on(MemberMessage.Away.class, this::onAway);
  }

  /** Handles a member's own notice, or a forwarded one, which counts only if none is known. */
  private void onAway(Peer from, MemberMessage.Away away) {
    Peer member = away.member();
    Configuration now = replica.configuration();
    if (!now.includes(from) || !now.includes(member)) {
      return;
    }
    Duration duration = Duration.ofMillis(away.millis());
    if (node.isSelf(member)) {
      denyTo(from);
    } else if (Configuration.same(from, member)) {
      onOwnNotice(from, duration);
    } else if (!duration.isZero()
        && !node.absences.hasNotice(member)
        && !node.ring.leafSet().contains(member.id())) {
      node.absences.add(member, duration, node.world.now());
    }
  }

  /** Corrects a peer that believes this node to be absent. */
  private void denyTo(Peer from) {
    if (!node.absences.contains(node.self())) {
      node.send(from, away(node.self(), Duration.ZERO));
    }
  }

  private void onOwnNotice(Peer member, Duration duration) {
    if (duration.isZero()) {
      node.absences.markSeen(member, node.ring.leafSet());
      group.leadership().ifPresent(lead -> lead.returned(member));
      return;
    }
    node.absences.add(member, duration, node.world.now());
    Optional<Leadership> leading = group.leadership();
    if (leading.isPresent() && !node.absences.contains(node.self())) {
      boolean spared = leading.get().canSpare(member);
      node.send(member, new AwayReply(replica.arc, replica.generation(), replica.term(), spared));
    }
  }

  /** Treats any other message, long after a notice, as a return. */
  void heardFrom(Peer member) {
    long since = node.world.now() - node.config.stop().within().toNanos();
    if (!node.absences.isEmpty() && node.absences.isAnnouncedBefore(member, since)) {
      node.absences.markSeen(member, node.ring.leafSet());
    }
  }

  /** Announces an absence of this length to all members; zero announces the return. */
  public void announce(Duration duration) {
    node.sendToOthers(replica.configuration().members(), away(node.self(), duration));
  }

  /** Forwards the known absences to a new leader, which may have missed them. */
  void informLeader(Peer leader) {
    if (node.absences.isEmpty()) {
      return;
    }
    for (Peer member : replica.configuration().members()) {
      Optional<Duration> left = node.absences.remaining(member, node.world.now());
      if (!node.isSelf(member) && !Configuration.same(member, leader)) {
        left.ifPresent(duration -> node.send(leader, away(member, duration)));
      }
    }
  }

  private MemberMessage away(Peer member, Duration duration) {
    return new MemberMessage.Away(
        replica.arc, replica.generation(), replica.term(), member, duration.toMillis());
  }
}
