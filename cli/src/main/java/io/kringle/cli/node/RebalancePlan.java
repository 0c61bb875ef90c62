package io.kringle.cli.node;

import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.RingJson;
import io.kringle.ring.Id;
import io.kringle.ring.placement.RebalancePlanner;
import io.kringle.ring.placement.RebalancePlanner.Move;
import io.kringle.ring.placement.RebalancePlanner.Node;
import io.kringle.ring.placement.RebalancePlanner.Peak;
import io.kringle.spi.MoveService;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The plan that {@code kringle rebalance} prints.
 *
 * @param problems the reasons why the plan cannot be applied now
 */
record RebalancePlan(
    Peak before, Peak after, List<Step> moves, List<String> notes, List<String> problems) {

  /** One node's move between two ids. */
  record Step(String name, String endpoint, String from, String to) {}

  /**
   * Plans the moves, or keeps the {@code rest} of a plan; {@code statusOf} asks the member with an
   * id.
   */
  static RebalancePlan of(
      RingJson.Ring ring, List<Step> rest, Function<String, MoveService.Status> statusOf) {
    MoveService.Status local = statusOf.apply(ring.nodes().get(0).id());
    RebalancePlanner planner = new RebalancePlanner(local.replicas(), local.leafSetSize() / 2);
    Map<Id, RingJson.Node> byId =
        ring.nodes().stream().collect(Collectors.toMap(node -> Id.ofHex(node.id()), node -> node));
    List<Node> nodes =
        ring.nodes().stream()
            .map(node -> new Node(Id.ofHex(node.id()), node.zone().orElse("")))
            .toList();
    List<Move> moves =
        planner.plan(
            nodes,
            rest.stream()
                .map(step -> new Move(Id.ofHex(step.from()), Id.ofHex(step.to())))
                .toList());
    List<String> problems = new ArrayList<>(RingStatus.of(ring).problems());
    if (nodes.size() < local.replicas()) {
      // A node that crashed during its move has left the ring, so health does not miss it.
      problems.add(
          "the ring has only %s for %d replicas: add nodes, or if a move was interrupted, start that node"
              .formatted(Plural.of(nodes.size(), "node"), local.replicas()));
    }
    boolean isMixed = ring.nodes().stream().map(RingJson.Node::version).distinct().count() > 1;
    if (isMixed) {
      problems.add("the nodes run different versions: finish the upgrade first");
    }
    List<Step> steps = new ArrayList<>();
    for (Move move : moves) {
      RingJson.Node node = Objects.requireNonNull(byId.get(move.from()));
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
              .formatted(nodes.size() - 1, Plural.of((nodes.size() - 2) / 2, "failure")));
    }
    return new RebalancePlan(planner.peak(nodes), after, steps, notes, problems);
  }

  String format() {
    TextTable table = new TextTable("NAME", "ADDRESS", "FROM", "TO");
    moves.forEach(
        step -> table.add(step.name(), step.endpoint(), brief(step.from()), brief(step.to())));
    StringBuilder text = new StringBuilder(moves.isEmpty() ? "" : table + "\n\n");
    notes.forEach(note -> text.append(LineWrapper.words("note: ", 6, note)));
    problems.forEach(
        problem -> text.append(LineWrapper.words("problem: ", 9, TerminalEscapes.text(problem))));
    boolean isBalanced = moves.isEmpty() && problems.isEmpty();
    text.append(isBalanced ? "balanced: " : "now: ").append(format(before));
    if (!moves.isEmpty()) {
      text.append("%nafter %s: %s".formatted(Plural.of(moves.size(), "move"), format(after)));
    }
    return text.toString();
  }

  private static String format(Peak peak) {
    return String.format(
        Locale.ROOT,
        "a node leads up to %.2f x the mean, and stores up to %.2f x",
        peak.led(),
        peak.stored());
  }

  static String brief(String id) {
    return Id.ofHex(id).brief();
  }
}
