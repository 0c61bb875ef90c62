package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.stored.Configuration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Describes what the arcs lose if this node stops now. */
public final class StopRisks {
  private StopRisks() {}

  /**
   * Returns one line for each kind of risk; none for the arcs of a ring of one.
   *
   * @param leaves whether the node should have handed all its replicas over
   */
  public static List<String> of(
      ReplicationContext node, Collection<RaftGroup> groups, boolean leaves) {
    boolean alone = node.ring.leafSet().peers().isEmpty();
    List<Configuration> shared =
        groups.stream()
            .map(group -> group.replica.configuration())
            .filter(now -> now.votes(node.self()) && (now.voters().size() > 1 || !alone))
            .toList();
    long exposed = shared.stream().filter(now -> countOthers(node, now) < now.majority()).count();
    List<String> risks = new ArrayList<>();
    if (exposed > 0) {
      risks.add(
          ("%d arcs (key ranges) have no majority without this node, and are unavailable until"
                  + " stopped replicas return with their data")
              .formatted(exposed));
    }
    if (leaves && shared.size() > exposed) {
      risks.add(
          "%d arcs (key ranges) were not handed over, and lack a replica until it is replaced"
              .formatted(shared.size() - exposed));
    }
    return risks;
  }

  private static long countOthers(ReplicationContext node, Configuration now) {
    return now.voters().stream().filter(voter -> !node.isSelf(voter) && node.stays(voter)).count();
  }
}
