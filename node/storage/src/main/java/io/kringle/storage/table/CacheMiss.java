package io.kringle.storage.table;

/** Ends a read that may use only the cache. It is frequent, so it has no stack trace. */
public final class CacheMiss extends RuntimeException {
  private static final long serialVersionUID = 1;

  public CacheMiss() {
    super(null, null, false, false);
  }
}
