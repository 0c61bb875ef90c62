package io.kringle.caches.http;

import io.kringle.CacheStatus;
import java.util.List;

/** The JSON documents of caches. */
public final class CacheJson {
  private CacheJson() {}

  /** The response of {@code GET /v1/caches}. */
  public record Listing(List<CacheStatus> caches) {}

  /** The response to clearing a cache: the number of removed entries. */
  public record Cleared(long removed) {}
}
