package io.kringle.node.spi.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/** Finds the stored element that each element of a rewritten list equals, if there is one. */
final class ListMatch {
  private ListMatch() {}

  record Element(int index, JsonSpan stored, JsonSpan known) {}

  /** The stored elements that the class cannot tell apart, and the positions of their equals. */
  private record Twins(List<Element> before, List<Integer> after) {
    void match(@Nullable Element[] matches, boolean hasSameLength) {
      JsonSpan first = before.get(0).stored();
      if (after.size() < before.size()
          && before.stream().anyMatch(e -> !e.stored().equals(first))) {
        // Some were removed, and nothing tells which.
        return;
      }
      // If edits have made other elements equal to these, then these are where they were.
      boolean haveStayed =
          hasSameLength
              && after.size() > before.size()
              && before.stream().allMatch(e -> Collections.binarySearch(after, e.index()) >= 0);
      for (int i = 0; i < Math.min(before.size(), after.size()); i++) {
        matches[haveStayed ? before.get(i).index() : after.get(i)] = before.get(i);
      }
    }
  }

  /** Returns one entry for each element of {@code next}; null for a new or changed one. */
  static @Nullable Element[] of(
      List<JsonSpan> stored,
      List<JsonSpan> known,
      List<JsonSpan> next,
      JavaType type,
      ClassView view) {
    Map<JsonSpan, Twins> byIdentity = new HashMap<>(2 * stored.size());
    for (int i = 0; i < stored.size(); i++) {
      JsonSpan element = stored.get(i);
      // The positions differ if the class sorts, filters or hashes its elements.
      JsonSpan part =
          i < known.size() && view.isKnownPart(element, known.get(i), type)
              ? known.get(i)
              : view.format.knownPartOf(element, type).orElse(null);
      if (part != null) {
        byIdentity
            .computeIfAbsent(
                view.identity(part, type),
                none -> new Twins(new ArrayList<>(1), new ArrayList<>(1)))
            .before()
            .add(new Element(i, element, part));
      }
    }
    for (int i = 0; i < next.size(); i++) {
      Twins twins = byIdentity.get(view.identity(next.get(i), type));
      if (twins != null) {
        twins.after().add(i);
      }
    }
    @Nullable Element[] matches = new Element[next.size()];
    byIdentity.values().forEach(twins -> twins.match(matches, stored.size() == next.size()));
    return matches;
  }
}
