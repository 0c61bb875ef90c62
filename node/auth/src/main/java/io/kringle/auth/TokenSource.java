package io.kringle.auth;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Looks up the ring's stored access tokens through a cache. A failed lookup fails its future. */
interface TokenSource {
  /** Returns the token, if the claim is true. */
  CompletableFuture<Optional<IssuedToken>> verify(Claim claim);

  /** Returns the present state of a token that has been verified. */
  CompletableFuture<Optional<IssuedToken>> find(String id);

  /** Returns whether a claim was true at the last lookup. */
  boolean wasValid(Claim claim);

  /** Returns whether an initial token has no record, not even that of a revocation. Never fails. */
  default CompletionStage<Boolean> isLost(Claim claim) {
    return CompletableFuture.completedFuture(false);
  }
}
