package io.kringle.blobs.http;

/** The URL paths of the HTTP API of blobs, which the command line uses too. */
public final class BlobPaths {
  public static final String BLOBS = "/v1/blobs";
  public static final String BLOB = BLOBS + "/{blob}";
  public static final String PUSH = BLOB + "/push";
  public static final String STATUS = BLOB + "/status";
  public static final String PIN = BLOB + "/pin";
  public static final String NAME = "/v1/blob-names/{name...:KEY}";

  private BlobPaths() {}
}
