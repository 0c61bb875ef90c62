package io.kringle.cli.node;

import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.cli.support.LineWrapper;
import io.kringle.cli.support.Plural;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.RingJson;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Draws the ring as text: a circle, then the nodes, then the key ranges. The circle runs clockwise
 * from id 0 at the top, and each point shows the letter of the node that owns it. A ring of more
 * than {@link #MAX_DRAWN_NODES} nodes gets no circle.
 */
public final class RingDiagram {
  /** One for each letter. */
  private static final int MAX_DRAWN_NODES = 26;

  private static final int INDENT = 5;

  private static final int ROWS = 17;
  private static final int COLUMNS = 41;
  private static final int POINTS = 72;
  private static final double CIRCLE = Math.scalb(1.0, 64);

  private RingDiagram() {}

  /** Returns the diagram, wrapped at 80 columns. */
  public static String of(RingJson.Ring ring) {
    List<NodeInfo> nodes =
        ring.nodes().stream().sorted(Comparator.comparing(node -> Id.ofHex(node.id()))).toList();
    StringBuilder text = new StringBuilder();
    boolean drawn = nodes.size() <= MAX_DRAWN_NODES;
    if (drawn) {
      text.append(circle(nodes));
    }
    for (int i = 0; i < nodes.size(); i++) {
      text.append(lines(drawn ? String.valueOf(letter(i)) : "-", nodes.get(i)));
    }
    for (RingMember absent : ring.absent()) {
      text.append(
          LineWrapper.lines("  ?  ", INDENT, "  ", List.of(absent.id(), absent.endpoint())));
      text.append(profile(absent));
    }
    text.append(Plural.of(nodes.size(), "node"));
    text.append(ring.absent().isEmpty() ? "" : ", and " + ring.absent().size() + " absent");
    text.append(ring.partial() ? "; some nodes did not respond" : "");
    ring.arcs().forEach(arc -> text.append('\n').append(ArcFormatter.format(arc)));
    return text.toString();
  }

  private static Arc arc(NodeInfo node) {
    return new Arc(Id.ofHex(node.from()), Id.ofHex(node.to()));
  }

  private static String lines(String symbol, NodeInfo node) {
    String range = arc(node).from().brief() + " to " + arc(node).to().brief();
    String owns = String.format(Locale.ROOT, "owns %s, %.1f %%", range, 100 * share(node));
    List<String> fields = List.of(node.id(), node.endpoint(), owns);
    return LineWrapper.lines("  " + symbol + "  ", INDENT, "  ", fields) + profile(node.member());
  }

  private static String profile(RingMember node) {
    List<String> parts =
        new ArrayList<>(
            List.of(
                node.name(),
                HttpJson.name(node.state()),
                "version " + node.version(),
                "zone " + node.zone()));
    node.tags().forEach(tag -> parts.add("[" + tag + "]"));
    return LineWrapper.lines(" ".repeat(INDENT), INDENT, "  ", parts);
  }

  /** Returns the fraction of all ids that a node owns. */
  static double share(NodeInfo node) {
    return fraction(arc(node));
  }

  /** Returns the fraction of all ids in an arc. */
  static double share(NodeInfo.Replica arc) {
    return fraction(new Arc(Id.ofHex(arc.from()), Id.ofHex(arc.to())));
  }

  private static double fraction(Arc arc) {
    return arc.isCircle() ? 1 : turn(arc.to().minus(arc.from()));
  }

  /** Returns the position of an id as a fraction of a full turn. */
  private static double turn(Id id) {
    double high = (id.high() >>> 1) * 2.0;
    return high / CIRCLE;
  }

  private static String circle(List<NodeInfo> nodes) {
    char[][] canvas = new char[ROWS][COLUMNS];
    for (char[] row : canvas) {
      Arrays.fill(row, ' ');
    }
    for (int point = 0; point < POINTS; point++) {
      double turn = (double) point / POINTS;
      Id id = Id.fromWords((long) Math.scalb(turn, 63) << 1, 0, 0);
      plot(canvas, turn, Character.toLowerCase(owner(nodes, id)));
    }
    for (int i = 0; i < nodes.size(); i++) {
      plot(canvas, turn(Id.ofHex(nodes.get(i).id())), letter(i));
    }
    StringBuilder text = new StringBuilder();
    for (char[] row : canvas) {
      text.append(("    " + new String(row)).stripTrailing()).append('\n');
    }
    return text.toString();
  }

  private static char owner(List<NodeInfo> nodes, Id id) {
    for (int i = 0; i < nodes.size(); i++) {
      if (arc(nodes.get(i)).contains(id)) {
        return letter(i);
      }
    }
    return '?';
  }

  private static void plot(char[][] canvas, double turn, char symbol) {
    double angle = 2 * Math.PI * turn;
    int row = (int) Math.round((ROWS - 1) / 2.0 * (1 - Math.cos(angle)));
    int column = (int) Math.round((COLUMNS - 1) / 2.0 * (1 + Math.sin(angle)));
    canvas[row][column] = symbol;
  }

  private static char letter(int index) {
    return (char) ('A' + index);
  }
}
