package io.kringle.calls.http;

/** The URL paths of the HTTP API of service calls, which the command line uses too. */
public final class CallPaths {
  public static final String SERVICE = "/v1/services/{service:NAME}";
  public static final String CALL = SERVICE + "/{key...}";

  private CallPaths() {}
}
