package io.kringle.storage;

import io.kringle.ring.Bytes;

/** A put or delete in a batch of storage writes, in which the last change of a key wins. */
sealed interface Change {
  Table table();

  record Put(Table table, Bytes key, Bytes value) implements Change {}

  record Remove(Table table, Bytes key) implements Change {}

  record RemoveSpan(Table table, Span span) implements Change {}
}
