package io.kringle.storage.memory;

import io.kringle.common.Bytes;
import io.kringle.storage.table.Row;
import io.kringle.storage.table.Span;
import java.util.Optional;
import java.util.function.Predicate;

/** A sorted table of rows in memory. Not thread-safe. */
interface MemoryTable {
  /** Returns an independent copy. */
  MemoryTable copy();

  Optional<Bytes> get(Bytes key);

  /** Inserts or replaces a row. */
  void put(Bytes key, Bytes value);

  void remove(Bytes key);

  /** Removes the rows of a non-empty span. */
  void remove(Span span);

  /** Visits the rows of a span in key order, until the visitor returns false. */
  void visit(Span span, Predicate<Row> visitor);

  long heapBytes();
}
