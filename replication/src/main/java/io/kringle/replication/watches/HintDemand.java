package io.kringle.replication.watches;

import java.util.ArrayList;
import java.util.List;

/**
 * The changes that a report must list.
 *
 * @param keys all changes of these keys
 * @param directories the changes in these directories that their {@linkplain Hubs hubs} may lack
 */
record HintDemand(Interest keys, Interest directories) {
  static final HintDemand NONE = of(List.of(), List.of());

  static HintDemand of(List<String> prefixes, List<String> directories) {
    return new HintDemand(new Interest(prefixes), new Interest(directories));
  }

  /** Returns a demand that covers all given ones, with at most {@code max} texts of each kind. */
  static HintDemand union(List<HintDemand> demands, int max) {
    List<String> prefixes = new ArrayList<>();
    List<String> directories = new ArrayList<>();
    for (HintDemand each : demands) {
      prefixes.addAll(each.keys.prefixes());
      directories.addAll(each.directories.prefixes());
    }
    return new HintDemand(
        new Interest(prefixes).coarsened(max), new Interest(directories).coarsened(max));
  }

  boolean covers(HintDemand other) {
    return keys.covers(other.keys) && directories.covers(other.directories);
  }

  boolean wants(Hint hint) {
    return keys.wants(hint) || directories.wants(hint);
  }

  /** Returns the hubs that want the changes of a key. */
  List<Cell> hubs(String key) {
    return Hubs.directories(key).stream().filter(directories::covers).map(Hubs::of).toList();
  }
}
