package io.kringle.sim.scenario;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Each arc as its latest leader knows it. A new leader, other members and other bounds are told; of
 * a leader that was replaced without noticing it, nothing is.
 */
final class ArcHistory {
  private static final Comparator<ArcStatus> AGE =
      Comparator.comparingLong(ArcStatus::term).thenComparingLong(ArcStatus::generation);

  private final Map<Long, ArcStatus> latest = new LinkedHashMap<>();
  private final Consumer<ArcStatus> changed;

  /**
   * No arc is known yet.
   *
   * @param changed is told each change
   */
  ArcHistory(Consumer<ArcStatus> changed) {
    this.changed = changed;
  }

  /** Takes in what a node knows after a step. */
  void observe(Id node, List<ArcStatus> arcs) {
    for (ArcStatus arc : arcs) {
      ArcStatus before = latest.get(arc.number());
      if (arc.leader().filter(node::equals).isPresent()
          && (before == null || AGE.compare(before, arc) < 0)) {
        latest.put(arc.number(), arc);
        changed.accept(arc);
      }
    }
  }

  /** The arc that a key lies on. Just after a split its leader may not have been seen yet. */
  Optional<ArcStatus> find(String key) {
    Id id = Id.ofKey(key);
    return latest.values().stream()
        .filter(arc -> arc.arc().contains(id))
        .max(Comparator.comparingLong(ArcStatus::generation));
  }

  /** An arc as a line of a trace. */
  static String describe(ArcStatus arc) {
    return "arc " + NodeNames.of(arc.arc()) + ": " + describeGroup(arc);
  }

  /** A replica as a line of a trace. */
  static String describe(Peer node, ArcStatus replica) {
    return "at %s: %s, applied %s"
        .formatted(NodeNames.of(node.id()), describeGroup(replica), number(replica.applied()));
  }

  private static String describeGroup(ArcStatus arc) {
    String group =
        "leader %s, term %s, members %s"
            .formatted(
                arc.leader().map(NodeNames::of).orElse("unknown"),
                number(arc.term()),
                NodeNames.of(arc.members()));
    return arc.learners().isEmpty() ? group : group + ", learners " + NodeNames.of(arc.learners());
  }

  /** A term or index. After a recovery they begin far above all before, here with r+0. */
  private static String number(long number) {
    return number >>> Integer.SIZE == 0 ? String.valueOf(number) : "r+" + (int) number;
  }
}
