package io.kringle.auth;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Looks up the tokens of the ring through a cache. A failed lookup fails its future. */
interface TokenSource {
  /** Returns the token, if the claim is true. */
  CompletableFuture<Optional<IssuedToken>> verify(Claim claim);

  /** Returns the present state of a token that has been verified. */
  CompletableFuture<Optional<IssuedToken>> find(String id);

  /** Returns whether a claim was true at the last lookup. */
  boolean wasValid(Claim claim);

  /** Returns whether the same claim has been looked up before, if the cache records that. */
  default boolean isRepeated(Claim claim) {
    return false;
  }

  /** Returns the token if it is one of the {@link RecoveryTokens}, without a lookup. */
  default Optional<IssuedToken> forRecovery(Claim claim) {
    return Optional.empty();
  }
}
