package io.kringle.replication.watches;

import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A set of key prefixes that are watched for changes. Immutable.
 *
 * <p>Invariant: no prefix begins with another, so only a text's predecessor can be its prefix.
 */
public final class Interest {
  private final NavigableSet<String> prefixes = new TreeSet<>();

  /** Creates the interest in all keys that begin with one of the texts. */
  public Interest(Collection<String> texts) {
    for (String text : new TreeSet<>(texts)) {
      if (!covers(text)) {
        prefixes.add(Prefixes.cut(text, Hint.MAX_TEXT));
      }
    }
  }

  public List<String> prefixes() {
    return List.copyOf(prefixes);
  }

  /** Returns an interest that covers this one with at most {@code max} prefixes. */
  public Interest coarsened(int max) {
    return prefixes.size() <= max
        ? this
        : new Interest(
            Prefixes.runs(prefixes(), Function.identity(), max).stream()
                .map(run -> Prefixes.common(run.get(0), run.getLast()))
                .toList());
  }

  /** Whether it includes all keys that begin with the text. */
  public boolean covers(String text) {
    String before = prefixes.floor(text);
    return before != null && text.startsWith(before);
  }

  public boolean covers(Interest other) {
    return other.prefixes.stream().allMatch(this::covers);
  }

  /**
   * Returns a {@linkplain #wants wanted} hint with a text that reveals no other keys. A merged hint
   * has their common prefix, which is replaced by that of the prefixes that it may concern.
   */
  public Hint narrowed(Hint hint) {
    if (covers(hint.text())) {
      return hint;
    }
    List<String> concerned =
        prefixes.tailSet(hint.text()).stream().takeWhile(hint::mayBeginWith).toList();
    String text = Prefixes.common(concerned.get(0), concerned.getLast());
    return new Hint(text, false, hint.arc(), hint.first(), hint.last());
  }

  /** Whether a hint may concern one of the keys. */
  public boolean wants(Hint hint) {
    String after = prefixes.ceiling(hint.text());
    return covers(hint.text()) || (after != null && hint.mayBeginWith(after));
  }
}
