package io.kringle.cli.sim;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.cli.support.CommandJson;
import io.kringle.sim.eclipse.EclipseFigures;
import io.kringle.sim.eclipse.EclipseOutcome;
import io.kringle.sim.eclipse.EclipsePlan;
import io.kringle.sim.eclipse.EclipseReport;
import io.kringle.sim.eclipse.NewcomerFigures;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** The report of {@code sim eclipse}, for programs and for people. */
final class EclipseText {
  private EclipseText() {}

  /** The command line that does the same once more. */
  static String again(EclipsePlan plan) {
    return "./kringle sim eclipse --nodes "
        + plan.nodes()
        + " --hostile "
        + plan.hostile()
        + " --ids "
        + plan.ids()
        + " --conduct "
        + plan.strategy()
        + (plan.newcomers() == 0 ? "" : " --newcomers " + plan.newcomers())
        + " --lookups "
        + plan.lookups()
        + plan.publicRing()
            .map(ring -> " --public --power " + ring.power() + " --networks " + ring.networks())
            .orElse("")
        + SimulatedWorld.options(plan.seed(), plan.latencies());
  }

  static String json(EclipseReport report, double wallSeconds) {
    EclipsePlan plan = report.plan();
    ObjectNode object =
        CommandJson.MAPPER
            .createObjectNode()
            .put("nodes", plan.nodes())
            .put("hostile", plan.hostile())
            .put("ids", plan.ids().toString())
            .put("conduct", plan.strategy().toString())
            .put("newcomers", plan.newcomers())
            .put("public", plan.publicRing().isPresent())
            .put("seed", plan.seed());
    plan.publicRing()
        .ifPresent(ring -> object.put("power", ring.power()).put("networks", ring.networks()));
    put(object.putObject("undefended"), report.undefended());
    put(object.putObject("defended"), report.defended());
    return object.put("mark_held", report.meetsTarget()).put("wall_s", wallSeconds).toString();
  }

  private static void put(ObjectNode object, EclipseOutcome outcome) {
    object
        .put("lookups", outcome.honest().begun())
        .put("reached", outcome.honest().reached())
        .put("crowded_lookups", outcome.crowded().begun())
        .put("crowded_reached", outcome.crowded().reached())
        .put("crowded_owned_by_hostile", outcome.crowded().ownedByHostile())
        .put("newcomers_joined", outcome.newcomers().joined())
        .put("newcomers_at_home", outcome.newcomers().atHome())
        .put("newcomers_lookups", outcome.newcomers().lookups().begun())
        .put("newcomers_reached", outcome.newcomers().lookups().reached())
        .put("ms_p50", outcome.honest().millis().p50())
        .put("ms_p99", outcome.honest().millis().p99())
        .put("messages_per_lookup", outcome.messagesPerLookup())
        .put("messages_per_node_s", outcome.messagesPerNodeSecond())
        .put("messages", outcome.messages())
        .put("virtual_s", outcome.virtualSeconds())
        .put("trace_hash", HexFormat.of().toHexDigits(outcome.traceHash()));
  }

  static String text(EclipseReport report, double wallSeconds) {
    EclipsePlan plan = report.plan();
    List<String> lines = new ArrayList<>();
    lines.add(
        line(
            "%,d nodes, %.3g %% of them hostile, conduct %s, ids %s, seed %d",
            plan.nodes(), 100 * plan.hostile(), plan.strategy(), plan.ids(), plan.seed()));
    plan.publicRing()
        .ifPresent(
            ring ->
                lines.add(
                    line(
                        "in a public ring, %d times the power, %d networks",
                        ring.power(), Math.min(ring.networks(), hostileNodes(plan)))));
    lines.addAll(lines("every node is trusted", report.undefended()));
    lines.addAll(lines("no node is trusted", report.defended()));
    lines.add(
        "mark       "
            + (report.meetsTarget() ? "held" : "missed")
            + ": 99.9 % of lookups reach the honest owner where no node is trusted");
    lines.add(line("in all     %.1f s", wallSeconds));
    return String.join(System.lineSeparator(), lines);
  }

  private static int hostileNodes(EclipsePlan plan) {
    return (int) (plan.nodes() * plan.hostile());
  }

  private static List<String> lines(String title, EclipseOutcome outcome) {
    List<String> lines = new ArrayList<>(List.of(title));
    lines.add("  lookups  " + reached(outcome.honest()));
    if (outcome.crowded().begun() > 0) {
      lines.add("  crowded  " + reached(outcome.crowded()));
    }
    NewcomerFigures newcomers = outcome.newcomers();
    if (newcomers.begun() > 0) {
      lines.add(
          line(
              "  joining  %,d of %,d found their true neighbours, %,d believe that they have",
              newcomers.atHome(), newcomers.begun(), newcomers.joined()));
      lines.add("  theirs   " + reached(newcomers.lookups()) + " of the lookups of their keys");
    }
    lines.add(
        line(
            "  time     %.0f ms half of them, %.0f ms 99 of 100",
            outcome.honest().millis().p50(), outcome.honest().millis().p99()));
    lines.add(
        line(
            "  messages %.1f for each lookup; %.3f per node and second when there are none",
            outcome.messagesPerLookup(), outcome.messagesPerNodeSecond()));
    lines.add("  trace    " + HexFormat.of().toHexDigits(outcome.traceHash()));
    return lines;
  }

  private static String reached(EclipseFigures figures) {
    return line(
        "%,d of %,d reached the honest owner: %.3f %%",
        figures.reached(), figures.begun(), 100 * figures.share());
  }

  private static String line(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }
}
