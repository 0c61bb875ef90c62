package io.kringle.replication;

import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import java.util.List;
import java.util.Optional;

/**
 * Code that makes the storage reads of an operation in advance, so that {@link ArcStorage#prefetch}
 * can load the data without blocking the node. It runs on the node's thread, any number of times,
 * and must change nothing. Data that is not in memory appears to be absent.
 */
@FunctionalInterface
public interface Reads {
  /** Reads what the step will read. */
  void from(StorageReader reader);

  /** Returns the read of one record. */
  static Reads record(Id id, String key) {
    return reader -> reader.record(id, key);
  }

  /** Returns the reads of one chunk of a scan, and of the check whether a record follows it. */
  static Reads chunk(Arc arc, Optional<RecordKey> after, int maxBytes) {
    return reader -> {
      List<StoredRecord> chunk = reader.scan(arc, after, maxBytes);
      if (!chunk.isEmpty()) {
        reader.scan(arc, Optional.of(StoredRecord.lastKey(chunk)), 1);
      }
    };
  }
}
