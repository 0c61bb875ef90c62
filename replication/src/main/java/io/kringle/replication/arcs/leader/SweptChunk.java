package io.kringle.replication.arcs.leader;

import io.kringle.replication.ArcStorage.RecordKey;
import io.kringle.replication.ArcStorage.StoredRecord;
import io.kringle.replication.StorageReader;
import io.kringle.replication.context.BackgroundReads;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.Stored;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rows of one step of a sweep that may need the leader's attention. They are found on another
 * thread, so the event loop never sees the plain records that make up most of an arc.
 *
 * @param next where the sweep continues; empty at the end of the arc
 * @param damaged the id of a corrupt row
 */
record SweptChunk(List<DecodedRow> rows, Optional<RecordKey> next, Optional<Id> damaged) {

  private static final int PAGE_BYTES = 64 * 1024;

  /** With this many rows, the event loop has enough to do for one step. */
  private static final int ENOUGH_ROWS = 64;

  /** One row of a collection is enough to find it, but the first may be only its clock. */
  private static final int ITEMS_PER_COLLECTION = 2;

  static SweptChunk read(StorageReader reader, Codec codec, Arc arc, Optional<RecordKey> after) {
    List<DecodedRow> rows = new ArrayList<>();
    Map<Id, Integer> items = new HashMap<>();
    Optional<RecordKey> next = after;
    for (long bytes = 0; bytes < BackgroundReads.CHUNK_BYTES && rows.size() < ENOUGH_ROWS; ) {
      List<StoredRecord> page = reader.scan(arc, next, PAGE_BYTES);
      if (page.isEmpty()) {
        return new SweptChunk(rows, Optional.empty(), Optional.empty());
      }
      for (StoredRecord row : page) {
        Stored value = RecordChecksum.open(codec, row.record()).orElse(null);
        if (value == null) {
          return new SweptChunk(
              rows, Optional.of(StoredRecord.lastKey(page)), Optional.of(row.id()));
        }
        boolean isRepeated =
            value.isSweptWithItsGroup()
                && items.merge(row.id(), 1, Integer::sum) > ITEMS_PER_COLLECTION;
        if (value.needsSweep() && !isRepeated) {
          rows.add(new DecodedRow(row.id(), row.key(), value));
        }
        bytes += row.key().length() + row.record().size();
      }
      next = Optional.of(StoredRecord.lastKey(page));
    }
    return new SweptChunk(rows, next, Optional.empty());
  }
}
