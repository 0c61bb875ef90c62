package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.internal.consensus.MessageDispatcher;
import io.kringle.replication.messages.MemberMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Optional;

/** Lets the nodes of a Raft group tell each other that they will be away temporarily. */
public final class AbsenceNotices {
  private final RaftGroup group;
  private final ReplicationContext node;

  AbsenceNotices(RaftGroup group) {
    this.group = group;
    this.node = group.replica.node;
  }

  void listen(MessageDispatcher inbox) {
    inbox.on(MemberMessage.Away.class, this::onAway);
  }

  /** Handles a member's own notice, or a forwarded one, which counts only if none is known. */
  private void onAway(Peer from, MemberMessage.Away away) {
    Peer member = away.member();
    Configuration now = group.replica.configuration();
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
      send(from, node.self(), Duration.ZERO);
    }
  }

  private void onOwnNotice(Peer member, Duration duration) {
    if (duration.isZero()) {
      node.absences.markSeen(member, node.ring.leafSet());
      group.leadership().ifPresent(lead -> lead.returned(member));
      return;
    }
    node.absences.add(member, duration, node.world.now());
    group
        .leadership()
        .filter(lead -> !node.absences.contains(node.self()))
        .ifPresent(
            lead ->
                node.send(
                    member,
                    new MemberMessage.AwayReply(
                        group.replica.arc,
                        group.replica.generation(),
                        group.replica.term(),
                        lead.canSpare(member))));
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
    for (Peer member : group.replica.configuration().members()) {
      if (!node.isSelf(member)) {
        send(member, node.self(), duration);
      }
    }
  }

  /** Forwards the known absences to a new leader, which may have missed them. */
  void informLeader(Peer leader) {
    if (node.absences.isEmpty()) {
      return;
    }
    for (Peer member : group.replica.configuration().members()) {
      Optional<Duration> left = node.absences.remaining(member, node.world.now());
      if (!node.isSelf(member) && !Configuration.same(member, leader)) {
        left.ifPresent(duration -> send(leader, member, duration));
      }
    }
  }

  private void send(Peer to, Peer member, Duration duration) {
    node.send(
        to,
        new MemberMessage.Away(
            group.replica.arc,
            group.replica.generation(),
            group.replica.term(),
            member,
            duration.toMillis()));
  }
}
