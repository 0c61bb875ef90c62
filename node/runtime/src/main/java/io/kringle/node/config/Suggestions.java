package io.kringle.node.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests the intended name for a misspelt one. */
public final class Suggestions {
  private Suggestions() {}

  /** Returns the first nearest candidate, or empty if none is near. */
  public static Optional<String> to(String name, Collection<String> candidates) {
    int furthest = Math.max(1, name.length() / 3);
    return candidates.stream()
        .filter(candidate -> distance(name, candidate) <= furthest)
        .min(Comparator.comparingInt(candidate -> distance(name, candidate)));
  }

  /**
   * Returns the optimal string alignment distance: insertions, deletions, substitutions and swaps.
   */
  static int distance(String a, String b) {
    int[][] rows = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        rows[i][j] = i == 0 || j == 0 ? i + j : nearest(a, b, i, j, rows);
      }
    }
    return rows[a.length()][b.length()];
  }

  private static int nearest(String a, String b, int i, int j, int[][] rows) {
    boolean isSame = a.charAt(i - 1) == b.charAt(j - 1);
    int min = rows[i - 1][j - 1] + (isSame ? 0 : 1);
    min = Math.min(min, 1 + Math.min(rows[i - 1][j], rows[i][j - 1]));
    boolean isSwapped =
        i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
    return isSwapped ? Math.min(min, 1 + rows[i - 2][j - 2]) : min;
  }
}
