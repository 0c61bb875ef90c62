package io.kringle.storage;

import io.kringle.ring.Bytes;
import java.util.List;
import java.util.Optional;

/** The rows of one table in memory. Called by one thread at a time. */
interface MemoryTable {
  /** The same rows, to go their own way from here on. */
  MemoryTable copy();

  /** The value of a key. */
  Optional<Bytes> get(Bytes key);

  /** Puts a row in the place of any that has the same key. */
  void put(Bytes key, Bytes value);

  /** Removes a row, if there is one. */
  void remove(Bytes key);

  /** Removes the rows of a span that is not empty. */
  void remove(Span span);

  /** Shows the rows of a span to a visitor, in order of their keys, until it has seen enough. */
  void visit(Span span, RowVisitor visitor);

  /** Returns the estimated heap usage of the rows, in bytes. */
  long heapBytes();

  /** All keys, in their order. */
  List<Bytes> keys();
}
