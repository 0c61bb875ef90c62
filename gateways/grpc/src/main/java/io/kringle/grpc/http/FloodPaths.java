package io.kringle.grpc.http;

/** The path templates of the routes of the mesh, which the command line uses too. */
public final class FloodPaths {
  public static final String FLOOD = "/v1/flood";

  private FloodPaths() {}
}
