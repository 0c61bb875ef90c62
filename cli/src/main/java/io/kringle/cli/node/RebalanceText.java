package io.kringle.cli.node;

import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.node.operations.RebalancePlan;
import io.kringle.ring.Id;
import io.kringle.ring.placement.RebalancePlanner.Peak;
import java.util.Locale;

/** Formats the plan that {@code kringle rebalance} prints. */
final class RebalanceText {
  private RebalanceText() {}

  static String of(RebalancePlan plan) {
    TextTable table = new TextTable("NAME", "ADDRESS", "FROM", "TO");
    for (RebalancePlan.Step step : plan.moves()) {
      table.add(step.name(), step.endpoint(), brief(step.from()), brief(step.to()));
    }
    StringBuilder text = new StringBuilder(plan.moves().isEmpty() ? "" : table + "\n\n");
    plan.notes().forEach(note -> text.append(LineWrapper.words("note: ", 6, note)));
    for (String problem : plan.problems()) {
      text.append(LineWrapper.words("problem: ", 9, TerminalEscapes.text(problem)));
    }
    boolean isBalanced = plan.moves().isEmpty() && plan.problems().isEmpty();
    text.append(isBalanced ? "balanced: " : "now: ").append(format(plan.before()));
    if (!plan.moves().isEmpty()) {
      text.append(
          "%nafter %s: %s".formatted(Plural.of(plan.moves().size(), "move"), format(plan.after())));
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

  private static String brief(String id) {
    return Id.ofHex(id).brief();
  }
}
