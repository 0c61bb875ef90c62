package io.kringle;

import java.util.Objects;
import java.util.Optional;

/**
 * Selects one page of keys, in ascending order of their UTF-8 bytes. The operation that receives
 * the options fails with {@code INVALID} if one of them is out of range.
 *
 * <pre>{@code
 * ScanOptions june = ScanOptions.prefix("log/2026-06").withFrom("log/2026-06-15").withLimit(10);
 * StorePage first = node.store().scan(june).await();
 * if (first.next().isPresent()) {
 *   StorePage second = node.store().scan(june.withAfter(first.next())).await();
 * }
 * }</pre>
 *
 * @param prefix the key prefix; empty for all keys
 * @param from the lowest key to include, which need not exist or have the prefix; empty for none
 * @param after the cursor of the previous page; empty for the first page
 * @param limit the maximum number of keys on the page, 1 to {@value #MAX_LIMIT}
 * @param partial whether to skip the ranges that are unavailable, instead of failing
 */
public record ScanOptions(
    String prefix, String from, Optional<String> after, int limit, boolean partial) {
  /** The maximum number of keys on a page. */
  public static final int MAX_LIMIT = 1_000;

  /** Rejects null. */
  public ScanOptions {
    Objects.requireNonNull(prefix, "the prefix is null");
    Objects.requireNonNull(from, "the start key is null");
    Objects.requireNonNull(after, "the cursor is null");
  }

  /** Selects a page that must be complete. */
  public ScanOptions(String prefix, String from, Optional<String> after, int limit) {
    this(prefix, from, after, limit, false);
  }

  /** Selects the first 100 keys with a prefix. The empty prefix matches all keys. */
  public static ScanOptions prefix(String prefix) {
    return new ScanOptions(prefix, "", Optional.empty(), 100);
  }

  /** Returns a copy that omits the keys before the given one. */
  public ScanOptions withFrom(String key) {
    return new ScanOptions(prefix, key, after, limit, partial);
  }

  /** Returns a copy that continues at the cursor of a page, or starts over if that is empty. */
  public ScanOptions withAfter(Optional<String> cursor) {
    return new ScanOptions(prefix, from, cursor, limit, partial);
  }

  /** Returns a copy with the given maximum number of keys. */
  public ScanOptions withLimit(int keys) {
    return new ScanOptions(prefix, from, after, keys, partial);
  }

  /**
   * Returns a copy that skips the ranges without a majority of replicas, instead of failing. Each
   * page names them in {@link StorePage#missing}.
   */
  public ScanOptions allowingPartial() {
    return new ScanOptions(prefix, from, after, limit, true);
  }
}
