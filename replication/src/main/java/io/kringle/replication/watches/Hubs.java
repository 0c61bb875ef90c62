package io.kringle.replication.watches;

import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Assigns keys to hubs (ADR 58). A directory is the start of a key up to one of its first
 * separators. Its hub is a relay at the directory's hash, where its leaders and watchers meet, so
 * that its hints need not pass through the root of the tree.
 */
final class Hubs {
  private static final String SEPARATORS = "/:";
  private static final int MAX_DEPTH = 3;

  private Hubs() {}

  /** Returns the directories of a key or prefix, shortest first. */
  static List<String> directories(String text) {
    List<String> found = new ArrayList<>();
    int length = Math.min(text.length(), Hint.MAX_TEXT);
    for (int i = 0; i < length && found.size() < MAX_DEPTH; i++) {
      if (SEPARATORS.indexOf(text.charAt(i)) >= 0) {
        found.add(text.substring(0, i + 1));
      }
    }
    return found;
  }

  /** Returns the longest directory that has all keys with a prefix. */
  static Optional<String> directory(String prefix) {
    return directories(prefix).stream().reduce((shorter, longer) -> longer);
  }

  /** Returns the {@link #directory} of a prefix, if it belongs to a hub. */
  static Optional<String> directoryAt(Cell hub, String prefix) {
    return directory(prefix).filter(each -> of(each).equals(hub));
  }

  /** Returns the length of the directory that has a key or prefix as one of its entries. */
  static int parentLength(String text) {
    int length = Math.max(0, text.length() - 1);
    while (length > 0 && SEPARATORS.indexOf(text.charAt(length - 1)) < 0) {
      length--;
    }
    return length;
  }

  static Cell of(String directory) {
    return Cell.of(Id.ofKey(directory), Cell.HUB_DEPTH);
  }
}
