package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.DiskMessage;
import io.kringle.replication.messages.DiskReport;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What members learn of each other's disks from their leader. Voters that follow say nothing to
 * each other, so without it a voter that has acknowledged something would be known to its leader
 * alone, and an old copy of its disk could decide with a third voter while that leader is away.
 *
 * <p>One message to each voter, at most every ten seconds; where nothing is new there is none.
 */
public final class DiskGossip {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final ReplicationContext node;

  /** What the voters of each arc that this node leads were told last. */
  private final Map<Long, List<DiskReport>> sent = new TreeMap<>();

  private long sentAt;

  public DiskGossip(ReplicationContext node) {
    this.node = node;
  }

  /** Tells what is new to the voters of the groups that this node leads, if it is time for that. */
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

  /** A fellow member tells it of others. */
  public void received(Peer from, DiskMessage.DiskReports message) {
    if (node.replicas.isGroupMember(from.id(), from.incarnation())) {
      message.members().stream()
          .filter(each -> !each.id().equals(node.self().id()))
          .forEach(node.memberDisks::merge);
    }
  }
}
