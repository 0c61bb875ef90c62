package io.kringle.node.operations;

import io.kringle.RingMember;
import io.kringle.ring.Id;
import io.kringle.ring.placement.RebalancePlanner;
import io.kringle.ring.placement.RebalancePlanner.Move;
import io.kringle.ring.placement.RebalancePlanner.Node;
import io.kringle.ring.placement.RebalancePlanner.Peak;
import io.kringle.spi.MoveService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The plan that {@code kringle rebalance} prints.
 *
 * @param problems the reasons why the plan cannot be applied now
 */
public record RebalancePlan(
    Peak before, Peak after, List<Step> moves, List<String> notes, List<String> problems) {

  /** One node's move between two ids. */
  public record Step(String name, String endpoint, String from, String to) {}

  /**
   * Plans the moves, or keeps the {@code rest} of a plan; {@code statusOf} asks the member with an
   * id.
   */
  static RebalancePlan of(
      RebalanceEndpoint.Survey ring,
      List<Step> rest,
      Function<String, MoveService.Status> statusOf) {
    MoveService.Status local = statusOf.apply(ring.nodes().get(0).id());
    RebalancePlanner planner = new RebalancePlanner(local.replicas(), local.leafSetSize() / 2);
    Map<Id, RingMember> byId =
        ring.nodes().stream().collect(Collectors.toMap(node -> Id.ofHex(node.id()), node -> node));
    List<Node> nodes =
        ring.nodes().stream().map(node -> new Node(Id.ofHex(node.id()), node.zone())).toList();
    List<Move> moves =
        planner.plan(
            nodes,
            rest.stream()
                .map(step -> new Move(Id.ofHex(step.from()), Id.ofHex(step.to())))
                .toList());
    List<String> problems = new ArrayList<>(ring.problems());
    if (nodes.size() < local.replicas()) {
      // A node that crashed during its move has left the ring, so health does not miss it.
      problems.add(
          "the ring has only %s for %d replicas: add nodes, or if a move was interrupted, start that node"
              .formatted(count(nodes.size(), "node"), local.replicas()));
    }
    boolean isMixed = ring.nodes().stream().map(RingMember::version).distinct().count() > 1;
    if (isMixed) {
      problems.add("the nodes run different versions: finish the upgrade first");
    }
    List<Step> steps = new ArrayList<>();
    for (Move move : moves) {
      RingMember node = Objects.requireNonNull(byId.get(move.from()));
      steps.add(new Step(node.name(), node.endpoint(), node.id(), move.to().toString()));
      if (!isMixed) {
        statusOf
            .apply(node.id())
            .obstacle()
            .ifPresent(why -> problems.add(node.name() + " cannot move: " + why));
      }
    }
    List<String> notes = new ArrayList<>();
    Peak after = planner.peak(RebalancePlanner.after(nodes, moves));
    if (after.stored() > RebalancePlanner.LIMIT) {
      notes.add("stored shares stay uneven because the zones differ in size");
    }
    if (!moves.isEmpty() && nodes.size() <= local.replicas()) {
      notes.add(
          "the ring has no spare node: during a move each record has only %d replicas, and the ring tolerates %s; add a node first to avoid that"
              .formatted(nodes.size() - 1, count((nodes.size() - 2) / 2, "failure")));
    }
    return new RebalancePlan(planner.peak(nodes), after, steps, notes, problems);
  }

  static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
