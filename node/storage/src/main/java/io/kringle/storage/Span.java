package io.kringle.storage;

import io.kringle.ring.Bytes;

/** A range of storage keys, including {@code from} and excluding {@code to}. */
record Span(Bytes from, Bytes to) {
  boolean isEmpty() {
    return Keys.ORDER.compare(from, to) >= 0;
  }

  /** Returns the part after {@code key}, which may be empty. */
  Span after(Bytes key) {
    Bytes next = Keys.justAfter(key);
    return Keys.ORDER.compare(next, from) > 0 ? new Span(next, to) : this;
  }
}
