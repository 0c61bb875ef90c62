package io.kringle.replication.watches;

import io.kringle.ring.Arc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Creates the notices that tell watchers of changed keys, and merges many into few. Merging loses
 * precision, but never a change.
 */
public final class Hints {
  private static final Comparator<Hint> BY_TEXT = (a, b) -> a.text().compareTo(b.text());

  private Hints() {}

  /** Returns the hint for one change. */
  public static Hint of(String key, Arc arc, long index) {
    return key.length() <= Hint.MAX_TEXT
        ? new Hint(key, true, arc, index, index)
        : new Hint(Prefixes.cut(key, Hint.MAX_TEXT), false, arc, index, index);
  }

  /** Returns at most {@code max} hints that include the changes of the given ones in an arc. */
  public static List<Hint> merged(List<Hint> hints, Arc arc, int max) {
    List<Hint> sorted = new ArrayList<>(hints);
    sorted.sort(BY_TEXT);
    List<Hint> distinct = new ArrayList<>(sorted.size());
    for (Hint hint : sorted) {
      int last = distinct.size() - 1;
      if (last >= 0 && distinct.get(last).text().equals(hint.text())) {
        distinct.set(last, ofSameText(distinct.get(last), hint, arc));
      } else {
        distinct.add(hint);
      }
    }
    return distinct.size() <= max
        ? List.copyOf(distinct)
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
    long first = Long.MAX_VALUE;
    long last = 0;
    for (Hint hint : run) {
      first = Math.min(first, hint.first());
      last = Math.max(last, hint.last());
    }
    String prefix = Prefixes.common(run.get(0).text(), run.getLast().text());
    return new Hint(prefix, false, arc, first, last);
  }
}
