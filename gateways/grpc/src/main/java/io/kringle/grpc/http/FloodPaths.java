package io.kringle.grpc.http;

/** The URL paths of the flooding mesh's HTTP API, which the command line uses too. */
public final class FloodPaths {
  public static final String FLOOD = "/v1/flood";

  private FloodPaths() {}
}
