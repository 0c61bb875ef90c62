package io.kringle.store.http;

/** The URL paths of the store's HTTP API, which the command line uses too. */
public final class StorePaths {
  public static final String RECORDS = "/v1/kv";
  public static final String RECORD = RECORDS + "/{key...:KEY}";
  public static final String KEYS = RECORDS + ":keys";
  public static final String COUNT = RECORDS + ":count";
  public static final String BATCH = RECORDS + ":batch";
  public static final String TRANSACTIONS = "/v1/transactions";
  public static final String COUNTER = "/v1/counters/{key...:KEY}";
  public static final String EXPIRY = "/v1/expiry/{key...:KEY}";
  public static final String FENCE = "/v1/fences/{key...:KEY}";
  public static final String INDEXES = "/v1/indexes";
  public static final String INDEX = INDEXES + "/{map}/{index}";
  public static final String QUERY = INDEX + "/query";
  public static final String MISMATCHES = INDEX + "/mismatches";
  public static final String WATCH = "/v1/watch";

  private StorePaths() {}
}
