package io.kringle.replication.messages.stored;

import io.kringle.replication.IndexDefinition;
import io.kringle.replication.KeyScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of a secondary index in one key range (arc). Every write has the entries of all indexes
 * that are not dropped. A pass over the map rewrites the older records.
 *
 * @param id that of the definition
 * @param cursor the key from which the pass continues; empty once it has ended
 * @param examined the number of records that the pass has read
 */
public record ArcIndex(
    IndexDefinition definition,
    String id,
    boolean isDropped,
    Optional<String> cursor,
    long examined) {

  /** Returns an index whose pass is about to begin. */
  public static ArcIndex of(IndexDefinition definition, boolean isDropped) {
    return new ArcIndex(definition, definition.id(), isDropped, Optional.of(""), 0);
  }

  /** Whether it has all records, and so answers queries. */
  public boolean isComplete() {
    return !isDropped && cursor.isEmpty();
  }

  /** Returns the indexes of an arc that adopts these definitions. */
  public static List<ArcIndex> adopting(List<ArcIndex> current, List<IndexDefinition> declared) {
    List<ArcIndex> next = new ArrayList<>();
    for (ArcIndex index : current) {
      boolean isDropped = !declared.contains(index.definition);
      next.add(isDropped == index.isDropped ? index : of(index.definition, isDropped));
    }
    declared.stream()
        .filter(definition -> current.stream().noneMatch(it -> it.definition.equals(definition)))
        .forEach(definition -> next.add(of(definition, false)));
    return next;
  }

  /** Returns the indexes of two merged arcs. A pass starts over unless it has ended in both. */
  static List<ArcIndex> merged(List<ArcIndex> left, List<ArcIndex> right) {
    List<ArcIndex> all = new ArrayList<>();
    for (ArcIndex own : left) {
      ArcIndex other = find(right, own.id).orElse(null);
      all.add(
          other != null && own.isComplete() && other.isComplete()
              ? new ArcIndex(
                  own.definition, own.id, false, own.cursor, own.examined + other.examined)
              : of(own.definition, own.isDropped && (other == null || other.isDropped)));
    }
    right.stream()
        .filter(other -> find(left, other.id).isEmpty())
        .forEach(other -> all.add(other.restarted()));
    return all;
  }

  private static Optional<ArcIndex> find(List<ArcIndex> all, String id) {
    return all.stream().filter(index -> index.id.equals(id)).findFirst();
  }

  /** Returns the state after a chunk of keys that began at or before the cursor was rewritten. */
  public ArcIndex after(List<String> keys, Optional<String> next) {
    if (cursor.isEmpty()
        || next.filter(it -> KeyScan.ORDER.compare(it, cursor.get()) <= 0).isPresent()) {
      return this;
    }
    long passed =
        keys.stream().filter(key -> KeyScan.ORDER.compare(key, cursor.get()) >= 0).count();
    return new ArcIndex(definition, id, isDropped, next, examined + passed);
  }

  ArcIndex restarted() {
    return of(definition, isDropped);
  }
}
