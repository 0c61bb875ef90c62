package io.kringle.replication.protocol;

import io.kringle.replication.ArcStorage;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.stored.Attachment;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Inspects the replicas of a {@link Cluster}: their leaders, placement and records. */
public record ClusterInspector(Cluster cluster) {
  /** The leaders of the newest terms, one for each arc. */
  public List<RaftGroup> leaders() {
    Map<Long, RaftGroup> newest = new TreeMap<>();
    for (Cluster.Node node : cluster.live()) {
      for (RaftGroup group : node.groups()) {
        if (group.replica.isLeader()) {
          newest.merge(
              group.replica.arc, group, (a, b) -> a.replica.term() > b.replica.term() ? a : b);
        }
      }
    }
    return new ArrayList<>(newest.values());
  }

  public boolean coversCircleOnce() {
    List<RaftGroup> all = leaders();
    if (all.size() <= 1) {
      return all.stream().anyMatch(only -> only.replica.range().isCircle());
    }
    Id begin = all.get(0).replica.range().from();
    Id at = begin;
    for (int i = 0; i < all.size(); i++) {
      Id from = at;
      List<RaftGroup> here =
          all.stream().filter(group -> group.replica.range().from().equals(from)).toList();
      if (here.size() != 1 || (i > 0 && at.equals(begin))) {
        return false;
      }
      at = here.get(0).replica.range().to();
    }
    return at.equals(begin);
  }

  /** Whether every arc is where the ring would have it, and all of its members agree. */
  boolean isSettled() {
    return coversCircleOnce() && leaders().stream().allMatch(this::isSettled) && noStrays();
  }

  private boolean isSettled(RaftGroup leader) {
    int wanted = Math.min(cluster.config.replicas(), cluster.live().size());
    Configuration now = leader.replica.configuration();
    Id at = leader.replica.range().from();
    boolean placed =
        now.learners().isEmpty()
            && now.voters().size() == wanted
            && leader.replica.node.ring.leafSet().closest(at).equals(leader.replica.node.self());
    return placed
        && now.voters().stream()
            .allMatch(voter -> {
              Cluster.Node node = cluster.nodes.get(voter.id());
              return node.up
                  && Configuration.same(node.peer, voter)
                  && node.groups().stream()
                      .anyMatch(group ->
                          group.replica.arc == leader.replica.arc
                              && !group.replica.isInstalling()
                              && group.replica.applied() == leader.replica.log.last());
            });
  }

  private boolean noStrays() {
    long replicas = cluster.live().stream().mapToLong(node -> node.groups().size()).sum();
    long members =
        leaders().stream().mapToLong(g -> g.replica.configuration().voters().size()).sum();
    return replicas == members;
  }

  /**
   * Whether every replica of an arc holds the same records, and has those with a value in its key
   * index.
   */
  public boolean replicasAgree() {
    for (RaftGroup leader : leaders()) {
      List<ArcStorage.StoredRecord> reference = records(leader, leader.replica.range());
      for (Peer voter : leader.replica.configuration().voters()) {
        for (RaftGroup group : cluster.nodes.get(voter.id()).groups()) {
          if (group.replica.arc == leader.replica.arc
              && !(records(group, leader.replica.range()).equals(reference)
                  && isIndexed(group, reference))) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private static boolean isIndexed(RaftGroup group, List<ArcStorage.StoredRecord> records) {
    Set<String> keys = new TreeSet<>();
    group.replica.node.storage.keys("", "", keys::add);
    return records.stream()
        .allMatch(each ->
            RecordChecksum.open(group.replica.node.codec, each.record())
                .map(stored ->
                    keys.contains(each.key())
                        == LargeRecord.stateOf(stored)
                            .filter(state ->
                                state.value().isPresent()
                                    || state.attachment().flatMap(Attachment::alarm).isPresent())
                            .isPresent())
                .orElse(true));
  }

  private static List<ArcStorage.StoredRecord> records(RaftGroup group, Arc arc) {
    return group.replica.node.storage.scan(arc, Optional.empty(), Integer.MAX_VALUE);
  }

  public String describe() {
    StringBuilder text = new StringBuilder("seed " + cluster.simulation.seed() + "\n");
    for (Cluster.Node node : cluster.live()) {
      text.append(node.number).append(' ').append(node.peer).append('\n');
      for (RaftGroup group : node.groups()) {
        text.append(
            String.format(
                "  %x %s term %d %s leader %s gen %d voters %s learners %s log %d-%d commit %d"
                    + " applied %d%s%n",
                group.replica.arc,
                group.replica.range(),
                group.replica.term(),
                group.replica.isLeader() ? "LEADS" : "",
                group.replica.leader().map(Peer::toString).orElse("-"),
                group.replica.generation(),
                group.replica.configuration().voters(),
                group.replica.configuration().learners(),
                group.replica.log.base(),
                group.replica.log.last(),
                group.replica.commit(),
                group.replica.applied(),
                group.replica.isInstalling() ? " installing" : ""));
      }
    }
    return text.toString();
  }
}
