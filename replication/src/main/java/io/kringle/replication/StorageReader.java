package io.kringle.replication;

import io.kringle.common.Bytes;
import io.kringle.replication.ArcStorage.LogEntry;
import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the logs, the records and the key index of an {@link ArcStorage}. */
public interface StorageReader {
  /**
   * Returns log entries from {@code first} to {@code last} inclusive, up to {@code maxBytes} but at
   * least one.
   */
  List<LogEntry> log(long arc, long first, long last, int maxBytes);

  /** Returns the record of a key. */
  Optional<Bytes> record(Id id, String key);

  /**
   * Returns records of an arc in clockwise order, starting after {@code after} if present.
   *
   * @param maxBytes limits the size of ids, keys and records; the first record may exceed it
   */
  List<StoredRecord> scan(Arc arc, Optional<RecordKey> after, int maxBytes);

  /** Returns all such records, and {@linkplain #scan scans} each chunk only when it is needed. */
  default Stream<StoredRecord> scanAll(Arc arc, Optional<RecordKey> after, int chunkBytes) {
    return Stream.iterate(
            scan(arc, after, chunkBytes),
            chunk -> !chunk.isEmpty(),
            chunk -> scan(arc, Optional.of(StoredRecord.lastKey(chunk)), chunkBytes))
        .flatMap(List::stream);
  }

  /**
   * Visits the keys in the key index that have a prefix, in {@link KeyScan#ORDER}.
   *
   * @param from the lowest key to visit
   * @param visitor returns false to stop; it may read from this storage, but not commit
   */
  void index(String prefix, String from, IndexVisitor visitor);

  /** Visits the keys of a range as {@link #index(String, String, IndexVisitor)} does. */
  void index(KeyRange range, IndexVisitor visitor);

  /** The keys of the key index from {@code from} up to but without {@code to}. */
  record KeyRange(String from, String to, boolean isDescending) {
    /** Returns the part from one of its keys on, in its direction. */
    public KeyRange startingAt(String key) {
      return isDescending ? new KeyRange(from, key + '\0', true) : new KeyRange(key, to, false);
    }

    public boolean contains(String key) {
      return KeyScan.ORDER.compare(from, key) <= 0 && KeyScan.ORDER.compare(key, to) < 0;
    }
  }

  /** Visits only the keys, as {@link #index} does. */
  default void keys(String prefix, String from, Predicate<String> visitor) {
    index(prefix, from, (key, expires) -> visitor.test(key));
  }

  /** Returns the estimated number of records on an arc. */
  long count(Arc arc);

  /** Whether this reader belongs to a dry run, and has left out rows that are not in memory. */
  default boolean hasMissed() {
    return false;
  }

  /** Receives the entries of the key index. */
  interface IndexVisitor {

    /** Returns whether to go on. */
    boolean visit(String key, long expires);
  }
}
