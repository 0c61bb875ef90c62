package io.kringle.http.server;

import java.util.concurrent.CompletionStage;

/** The authorization of an HTTP request, which the server rechecks while the request lasts. */
public interface Permit {
  /** Returns the id of the token that has the right. */
  String tokenId();

  /** Returns whether the request may continue; fails if that cannot be determined. */
  CompletionStage<Boolean> isValid();

  /** Called once, when the response has been sent or the connection has closed. */
  void release();
}
