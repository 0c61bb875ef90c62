package io.kringle.http.model;

/** Marks a response to a request whose token may be valid, although the ring cannot confirm it. */
public final class UnverifiedToken {
  /** Is {@code true} with 503 if the token's record is unavailable, and with 401 if it is lost. */
  public static final String HEADER = "Kringle-Token-Unverified";

  private UnverifiedToken() {}
}
