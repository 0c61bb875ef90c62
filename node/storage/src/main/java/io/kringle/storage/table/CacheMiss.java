package io.kringle.storage.table;

/** Aborts a storage read whose data is not cached. It is frequent, so it has no stack trace. */
public final class CacheMiss extends RuntimeException {
  private static final long serialVersionUID = 1;

  public CacheMiss() {
    super(null, null, false, false);
  }
}
