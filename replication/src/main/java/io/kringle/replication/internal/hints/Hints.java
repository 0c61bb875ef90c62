package io.kringle.replication.internal.hints;

import io.kringle.replication.messages.Hint;
import io.kringle.ring.Arc;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Creates and merges the hints of one arc. Merging loses precision, but never a change. */
public final class Hints {
  private Hints() {}

  /** Returns the hint for one change. */
  public static Hint of(String key, Arc arc, long index) {
    return key.length() <= Hint.MAX_TEXT
        ? new Hint(key, true, arc, index, index)
        : new Hint(Prefixes.cut(key, Hint.MAX_TEXT), false, arc, index, index);
  }

  /** Returns at most {@code max} hints that include the changes of the given ones in an arc. */
  public static List<Hint> merged(List<Hint> hints, Arc arc, int max) {
    Map<String, Hint> byText = new TreeMap<>();
    hints.forEach(hint -> byText.merge(hint.text(), hint, (a, b) -> ofSameText(a, b, arc)));
    List<Hint> distinct = List.copyOf(byText.values());
    return distinct.size() <= max
        ? distinct
        : Prefixes.runs(distinct, Hint::text, max).stream().map(run -> ofRun(run, arc)).toList();
  }

  private static Hint ofSameText(Hint a, Hint b, Arc arc) {
    if (a.exact() && b.exact()) {
      return a.last() > b.last() ? a : b;
    }
    return ofRun(List.of(a, b), arc);
  }

  private static Hint ofRun(List<Hint> run, Arc arc) {
    if (run.size() == 1) {
      return run.get(0);
    }
    return new Hint(
        Prefixes.common(run.get(0).text(), run.get(run.size() - 1).text()),
        false,
        arc,
        run.stream().mapToLong(Hint::first).min().orElseThrow(),
        run.stream().mapToLong(Hint::last).max().orElseThrow());
  }
}
