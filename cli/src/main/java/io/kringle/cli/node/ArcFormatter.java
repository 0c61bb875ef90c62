package io.kringle.cli.node;

import io.kringle.IdRange;
import io.kringle.NodeInfo;
import io.kringle.cli.support.LineWrapper;
import java.util.ArrayList;
import java.util.List;

/** Formats the status of a key range for a terminal: term, leader, replica lag and health. */
final class ArcFormatter {
  private static final int SHORT_ID_LENGTH = 8;
  private static final int INDENT = 6;

  private ArcFormatter() {}

  static String format(NodeInfo.Replica arc) {
    List<String> header =
        List.of(
            arc.number(),
            shortId(arc.from()) + " to " + shortId(arc.to()),
            "term " + arc.term(),
            "leader " + arc.leader().map(ArcFormatter::shortId).orElse("unknown"));
    List<String> members = new ArrayList<>();
    arc.members().forEach(member -> members.add(member(arc, member)));
    arc.learners().forEach(learner -> members.add("(" + member(arc, learner) + ")"));
    String indent = " ".repeat(INDENT);
    return LineWrapper.lines("  ", INDENT, "  ", header)
        + LineWrapper.lines(indent + "members ", INDENT + "members ".length(), " ", members)
        + LineWrapper.words(indent, INDENT, health(arc.health(), arc.problems())).stripTrailing();
  }

  static String format(IdRange gap, boolean isPartial) {
    String advice =
        isPartial
            ? "Not all nodes could be asked."
            : "Start a node that has one, or see 'kringle arc recover " + gap.brief() + "'.";
    return "  %-16s  %s to %s\n".formatted("gap", shortId(gap.from()), shortId(gap.to()))
        + LineWrapper.words(
                " ".repeat(INDENT),
                INDENT,
                "unavailable: no responding node has a replica. " + advice)
            .stripTrailing();
  }

  static String health(String state, List<String> problems) {
    return problems.isEmpty() ? state : state + ": " + String.join("; ", problems);
  }

  private static String member(NodeInfo.Replica arc, NodeInfo.Member member) {
    long lag = arc.lagOf(member.id()).orElse(0);
    return shortId(member.id()) + (lag > 0 ? "-" + lag : "");
  }

  private static String shortId(String id) {
    return id.substring(0, Math.min(SHORT_ID_LENGTH, id.length()));
  }
}
