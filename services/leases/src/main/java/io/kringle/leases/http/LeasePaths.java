package io.kringle.leases.http;

/** The URL paths of the HTTP API of leases, pools and singletons, which the CLI uses too. */
public final class LeasePaths {
  public static final String LEASES = "/v1/leases";
  public static final String LEASE = LEASES + "/{lease:NAME}";
  public static final String LEASE_BY_TOKEN = LEASE + "/{fence}";
  public static final String RENEW = LEASE_BY_TOKEN + "/renew";
  public static final String REVOKE = LEASE_BY_TOKEN + "/revoke";
  public static final String POOLS = "/v1/pools";
  public static final String POOL = POOLS + "/{pool:NAME}";
  public static final String RESOURCE = POOL + "/resources/{resource}";
  public static final String SINGLETONS = "/v1/singletons";

  private LeasePaths() {}
}
