package io.kringle.replication.watches;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Replaces many keys by fewer common prefixes, which are as long as possible. */
final class Prefixes {
  private Prefixes() {}

  /**
   * Cuts a list into at most {@code max} runs, where neighbours have the least in common.
   *
   * @param sorted ordered by text; not empty
   */
  static <T> List<List<T>> runs(List<T> sorted, Function<T, String> text, int max) {
    int[] shared = new int[sorted.size() - 1];
    for (int i = 0; i < shared.length; i++) {
      shared[i] = sharedLength(text.apply(sorted.get(i)), text.apply(sorted.get(i + 1)));
    }
    int threshold =
        shared.length < max ? Integer.MAX_VALUE : IntStream.of(shared).sorted().toArray()[max - 1];
    List<List<T>> runs = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < sorted.size(); i++) {
      if (i == shared.length || shared[i] < threshold) {
        runs.add(sorted.subList(start, i + 1));
        start = i + 1;
      }
    }
    return runs;
  }

  static String common(String first, String last) {
    return cut(first, sharedLength(first, last));
  }

  /** Shortens a text to at most this length, without splitting a surrogate pair. */
  static String cut(String text, int length) {
    if (text.length() <= length) {
      return text;
    }
    boolean splits = length > 0 && Character.isHighSurrogate(text.charAt(length - 1));
    return text.substring(0, splits ? length - 1 : length);
  }

  private static int sharedLength(String a, String b) {
    int length = 0;
    while (length < a.length() && length < b.length() && a.charAt(length) == b.charAt(length)) {
      length++;
    }
    return length;
  }
}
