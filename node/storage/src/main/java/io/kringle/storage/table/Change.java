package io.kringle.storage.table;

import io.kringle.common.Bytes;

/** One put or delete in a batch of storage writes. The last change of a key in a batch wins. */
public sealed interface Change {
  Table table();

  /** Sets the value of a key. */
  record Put(Table table, Bytes key, Bytes value) implements Change {}

  /** Deletes a key. */
  record Remove(Table table, Bytes key) implements Change {}

  /** Deletes all keys of a span. */
  record RemoveSpan(Table table, Span span) implements Change {}
}
