package io.kringle.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.support.LineWrapper;
import java.util.ArrayList;
import java.util.List;

/**
 * Arcs as text: the number, range, term and leader of each; its members by the beginning of their
 * id, with how many log entries they are behind; and how it is. Wrapped to 80 columns.
 */
final class ArcFormatter {
  private static final int BRIEF = 8;

  /** Below an arc's number. */
  private static final int MARGIN = 6;

  private ArcFormatter() {}

  /** Of what {@code /v1/ring/nodes} tells. */
  static String of(JsonNode ring) {
    StringBuilder text = new StringBuilder();
    ring.path("arcs").forEach(arc -> text.append(lines(arc)));
    return text.toString();
  }

  private static String lines(JsonNode arc) {
    List<String> facts =
        List.of(
            arc.path("number").asText(),
            brief(arc.path("from")) + " to " + brief(arc.path("to")),
            "term " + arc.path("term").asLong(),
            "leader " + (arc.has("leader") ? brief(arc.path("leader")) : "unknown"));
    List<String> members = new ArrayList<>();
    arc.path("members").forEach(member -> members.add(member(member)));
    arc.path("learners").forEach(learner -> members.add("(" + member(learner) + ")"));
    String margin = " ".repeat(MARGIN);
    return LineWrapper.lines("  ", MARGIN, "  ", facts)
        + LineWrapper.lines(margin + "members ", MARGIN + "members ".length(), " ", members)
        + LineWrapper.words(margin, MARGIN, health(arc));
  }

  /** An arc's number and where it begins and ends, in full. */
  static List<String> range(JsonNode arc) {
    return List.of(
        arc.path("number").asText(), arc.path("from").asText(), "to " + arc.path("to").asText());
  }

  /** A node in full: its id and its address; that it is unknown, if it is. */
  static List<String> peer(JsonNode peer) {
    return peer.has("id")
        ? List.of(peer.path("id").asText(), peer.path("endpoint").asText())
        : List.of("unknown");
  }

  static String member(JsonNode member) {
    long lag = member.path("lag").asLong();
    return brief(member.path("id")) + (lag > 0 ? "-" + lag : "");
  }

  /** How an arc is, with what is wrong. */
  static String health(JsonNode arc) {
    List<String> problems = new ArrayList<>();
    arc.path("problems").forEach(problem -> problems.add(problem.asText()));
    String state = arc.path("health").asText("unknown");
    return problems.isEmpty() ? state : state + ": " + String.join("; ", problems);
  }

  private static String brief(JsonNode id) {
    String text = id.asText();
    return text.substring(0, Math.min(BRIEF, text.length()));
  }
}
