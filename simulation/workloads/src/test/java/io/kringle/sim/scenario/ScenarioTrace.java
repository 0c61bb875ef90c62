package io.kringle.sim.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * What has happened since the last command, a line each. One message to several nodes is one line,
 * and so are equal lines that follow each other.
 */
final class ScenarioTrace {
  private final List<Line> lines = new ArrayList<>();
  private int messages;

  private sealed interface Line {}

  private record Note(String text) implements Line {
    @Override
    public String toString() {
      return text;
    }
  }

  private record Sent(String from, TreeSet<String> to, String text) implements Line {
    @Override
    public String toString() {
      return from + " → " + String.join(" ", to) + "  " + text;
    }
  }

  /** Adds a line of its own. */
  void note(String text) {
    lines.add(new Note(text));
  }

  /** Adds a message, to the line before if that is the same message to another node. */
  void sent(String from, String to, String text) {
    messages++;
    boolean isSame =
        !lines.isEmpty()
            && lines.getLast() instanceof Sent last
            && last.from.equals(from)
            && last.text.equals(text)
            && last.to.add(to);
    if (!isSame) {
      lines.add(new Sent(from, new TreeSet<>(List.of(to)), text));
    }
  }

  /** How many messages were added in all. */
  int messages() {
    return messages;
  }

  /** Everything that was added since this was last called. */
  List<String> take() {
    List<String> taken = new ArrayList<>();
    int at = 0;
    while (at < lines.size()) {
      String line = lines.get(at).toString();
      int end = at + 1;
      while (end < lines.size() && lines.get(end).toString().equals(line)) {
        end++;
      }
      taken.add(end - at == 1 ? line : line + "  ×" + (end - at));
      at = end;
    }
    lines.clear();
    return taken;
  }
}
