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
    indexes.forEach(index -> found.add(new Found(index.definition().fields())));
    boolean isObject = JsonFields.read(value, found);
    for (int i = 0; i < indexes.size(); i++) {
      String id = indexes.get(i).id();
      entries.addAll(
          isObject
              ? entries(id, found.get(i))
              : mismatch(id, "the value is not a JSON object, or is nested too deeply"));
    }
  }

  private static List<String> entries(String id, Found found) {
    if (found.problem().isPresent()) {
      return mismatch(id, found.problem().get());
    }
    if (found.rows.size() > JsonFields.MAX_ENTRIES) {
      return mismatch(id, "its lists would make more than " + JsonFields.MAX_ENTRIES + " entries");
    }
    List<String> entries = new ArrayList<>();
    for (List<String> row : found.rows) {
      StringBuilder entry = new StringBuilder(id).append(row.size());
      row.forEach(value -> entry.append(value).append(END));
      entries.add(entry.toString());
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
