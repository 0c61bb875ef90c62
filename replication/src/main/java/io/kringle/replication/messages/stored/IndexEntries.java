package io.kringle.replication.messages.stored;

import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.replication.IndexDefinition;
import io.kringle.replication.messages.stored.JsonFields.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Derives the entries of a record in secondary indexes (ADR 64). An entry consists of the id of its
 * index, the number of fields as a digit, and each {@linkplain FieldOrder field} with the character
 * 0 after it. A record that an index cannot hold has one entry with the digit 0, and the reason as
 * its field. The key index has each entry, between {@link #PREFIX} and the record's key. This
 * format is persisted.
 */
public final class IndexEntries {
  /** Begins the keys of all entries, which sort after those of records and before the markers. */
  public static final String PREFIX = Names.RESERVED + "i";

  /** The maximum size of the entries of one value in one index. */
  public static final int MAX_BYTES = 3 << 10;

  /** Ends a field. */
  public static final char END = '\0';

  /** Stands for the number of fields in the entry of a record that the index cannot hold. */
  public static final char MISMATCH = '0';

  private static final int FIELDS_AT = PREFIX.length() + IndexDefinition.ID_LENGTH + 1;

  private IndexEntries() {}

  /**
   * Returns the sorted entries of a record's value, and of the one that a transaction has staged.
   */
  public static List<String> of(List<ArcIndex> indexes, String key, StoredState state) {
    List<ArcIndex> own = new ArrayList<>();
    for (ArcIndex index : indexes) {
      if (!index.isDropped() && index.definition().covers(key)) {
        own.add(index);
      }
    }
    if (own.isEmpty()) {
      return List.of();
    }
    SortedSet<String> entries = new TreeSet<>();
    state.value().ifPresent(value -> add(own, value, entries));
    state.intent().flatMap(Intent::value).ifPresent(value -> add(own, value, entries));
    return List.copyOf(entries);
  }

  private static void add(List<ArcIndex> indexes, Bytes value, SortedSet<String> entries) {
    List<Found> found = new ArrayList<>();
    indexes.forEach(index -> index.definition().fields().forEach(it -> found.add(new Found(it))));
    boolean isObject = JsonFields.read(value, found);
    int first = 0;
    for (ArcIndex index : indexes) {
      int end = first + index.definition().fields().size();
      entries.addAll(
          isObject
              ? combine(index.id(), found.subList(first, end))
              : mismatch(index.id(), "the value is not a JSON object, or is nested too deeply"));
      first = end;
    }
  }

  /** Returns an entry for each combination of the values of the fields. */
  private static List<String> combine(String id, List<Found> fields) {
    long count = 1;
    for (Found field : fields) {
      if (field.problem.isPresent()) {
        return mismatch(id, field.problem.get());
      }
      count *= field.values.size();
    }
    if (count == 0) {
      return List.of();
    }
    if (count > JsonFields.MAX_VALUES) {
      return mismatch(id, "its lists would make more than " + JsonFields.MAX_VALUES + " entries");
    }
    List<String> entries = List.of(id + fields.size());
    for (Found field : fields) {
      List<String> longer = new ArrayList<>();
      entries.forEach(start -> field.values.forEach(value -> longer.add(start + value + END)));
      entries = longer;
    }
    return bytes(entries) <= MAX_BYTES
        ? entries
        : mismatch(id, "its entries would have more than " + MAX_BYTES + " bytes");
  }

  private static List<String> mismatch(String id, String reason) {
    return List.of(id + MISMATCH + reason.replace(END, ' ') + END);
  }

  /** Returns an upper bound of the encoded size of entries. */
  public static int bytes(List<String> entries) {
    int bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += FieldRanges.bytes(entries.get(i)) + 2;
    }
    return bytes;
  }

  /** Returns the key of an entry in the key index. */
  public static String key(String entry, String recordKey) {
    return PREFIX + entry + recordKey;
  }

  /** Returns where the record's key begins in the {@link #key} of an entry. */
  private static int recordAt(String entryKey) {
    int end = FIELDS_AT;
    for (int left = Math.max(1, entryKey.charAt(FIELDS_AT - 1) - '0'); left > 0; left--) {
      end = entryKey.indexOf(END, end) + 1;
    }
    return end;
  }

  /** Returns the record's key from the {@link #key} of an entry. */
  public static String recordOf(String entryKey) {
    return entryKey.substring(recordAt(entryKey));
  }

  /** Returns the entry from its {@link #key}. */
  public static String entryOf(String entryKey) {
    return entryKey.substring(PREFIX.length(), recordAt(entryKey));
  }

  /** Returns why the index cannot hold the record of an entry's {@link #key}, if that is so. */
  public static Optional<String> reasonOf(String entryKey) {
    return entryKey.charAt(FIELDS_AT - 1) == MISMATCH
        ? Optional.of(entryKey.substring(FIELDS_AT, recordAt(entryKey) - 1))
        : Optional.empty();
  }
}
