package io.kringle.auth;

import io.kringle.common.BoundedMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Caches other nodes' verdicts on access tokens. It never sees a stored hash. Thread-safe. */
final class VerifiedClaims implements TokenSource {
  private final TokenCache cache;

  /** A true claim for each token id, with which the token is rechecked. Guarded by this. */
  private final BoundedMap<String, Claim> proven = BoundedMap.lru(TokenCache.MAX_SIZE);

  VerifiedClaims(Function<Claim, CompletionStage<Optional<byte[]>>> member, LongSupplier nanos) {
    cache =
        new TokenCache(
            text ->
                Claim.parse(text)
                    .map(member)
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
                    .thenApply(record -> record.flatMap(IssuedToken::parse)),
            nanos);
  }

  @Override
  public CompletableFuture<Optional<IssuedToken>> verify(Claim claim) {
    return cache
        .find(claim.text())
        .thenApply(found -> {
          found.ifPresent(any -> remember(claim));
          return found;
        });
  }

  /** Keeps the first claim, so that rechecks share one entry of the cache. */
  private synchronized void remember(Claim claim) {
    if (proven.find(claim.id()).filter(this::wasValid).isEmpty()) {
      proven.put(claim.id(), claim);
    }
  }

  private synchronized Optional<Claim> claimOf(String id) {
    return proven.find(id);
  }

  @Override
  public CompletableFuture<Optional<IssuedToken>> find(String id) {
    return claimOf(id)
        .map(this::verify)
        .orElseGet(
            () -> CompletableFuture.failedFuture(new IllegalStateException("too many tokens")));
  }

  @Override
  public boolean wasValid(Claim claim) {
    return cache.last(claim.text()).isPresent();
  }
}
