package io.kringle.storage.table;

import io.kringle.common.Bytes;

/** A contiguous range of storage keys, with an inclusive start and an exclusive end. */
public record Span(Bytes from, Bytes to) {
  public boolean isEmpty() {
    return Keys.ORDER.compare(from, to) >= 0;
  }

  public boolean contains(Bytes key) {
    return Keys.ORDER.compare(from, key) <= 0 && Keys.ORDER.compare(key, to) < 0;
  }

  /** Returns the part after {@code key}, which may be empty. */
  public Span after(Bytes key) {
    Bytes next = Keys.justAfter(key);
    return Keys.ORDER.compare(next, from) > 0 ? new Span(next, to) : this;
  }
}
