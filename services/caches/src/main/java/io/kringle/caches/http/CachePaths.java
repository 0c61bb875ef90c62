package io.kringle.caches.http;

/** The path templates of the routes of caches, which the command line uses too. */
public final class CachePaths {
  public static final String CACHES = "/v1/caches";
  public static final String CACHE = CACHES + "/{cache:NAME}";
  public static final String ENTRY = CACHE + "/{key...}";

  private CachePaths() {}
}
