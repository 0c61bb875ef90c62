package io.kringle.replication.arcs;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.stored.DiskReport;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tells Raft voters how many write batches the others have stored. Followers do not talk to each
 * other, so otherwise only the leader would know what a voter has acknowledged, and an old copy of
 * that voter's disk could form a majority with a third voter while the leader is away.
 *
 * <p>Each voter gets at most one message every ten seconds, and none if nothing has changed.
 */
public final class DiskGossip {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final ReplicationContext node;

  /** The reports last sent for each arc that this node leads. */
  private final Map<Long, List<DiskReport>> sent = new TreeMap<>();

  private long sentAt;

  public DiskGossip(ReplicationContext node) {
    this.node = node;
  }

  /** Sends the changed reports to the voters of the arcs led here, if that is due. */
  public void send(Collection<RaftGroup> groups) {
    if (node.world.now() - sentAt < PERIOD.toNanos()) {
      return;
    }
    sentAt = node.world.now();
    Set<Long> led = new TreeSet<>();
    for (RaftGroup group : groups) {
      if (group.replica.isLeader()) {
        led.add(group.replica.arc);
        send(group);
      }
    }
    sent.keySet().retainAll(led);
  }

  private void send(RaftGroup group) {
    List<Peer> others =
        group.replica.configuration().voters().stream()
            .filter(voter -> !node.isSelf(voter))
            .toList();
    List<DiskReport> heard = node.memberDisks.of(others);
    if (others.size() > 1 && !heard.equals(sent.put(group.replica.arc, heard))) {
      others.forEach(voter -> node.transmit(voter, new DiskMessage.DiskReports(heard)));
    }
  }

  /** Merges the reports of a group member about other members. */
  public void received(Peer from, DiskMessage.DiskReports message) {
    if (node.isGroupMember(from)) {
      message.members().stream()
          .filter(each -> !each.id().equals(node.self().id()))
          .forEach(node.memberDisks::merge);
    }
  }
}
