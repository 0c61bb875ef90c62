package io.kringle.caches.http;

/** The URL paths of the HTTP API of caches, which the command line uses too. */
public final class CachePaths {
  public static final String CACHES = "/v1/caches";
  public static final String CACHE = CACHES + "/{cache:NAME}";
  public static final String ENTRY = CACHE + "/{key...}";

  private CachePaths() {}
}
