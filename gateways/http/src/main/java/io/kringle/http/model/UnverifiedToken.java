package io.kringle.http.model;

/** Marks an HTTP response to a request whose access token the ring cannot verify at present. */
public final class UnverifiedToken {
  /** Is {@code true} with 503 if the token's record is unavailable, and with 401 if it is lost. */
  public static final String HEADER = "Kringle-Token-Unverified";

  private UnverifiedToken() {}
}
