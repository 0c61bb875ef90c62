package io.kringle.auth;

import io.kringle.common.access.Grant;
import io.kringle.spi.FrontendContext;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Verifies the tokens that callers present. Thread-safe. */
public final class Authenticator {
  private final Tokens tokens;
  private final Optional<IssuedToken> local;
  private final AuthFailureLimiter failures = new AuthFailureLimiter(System::nanoTime);

  public Authenticator(Tokens tokens, Optional<IssuedToken> local) {
    this.tokens = tokens;
    this.local = local;
  }

  /**
   * Returns the authenticator that all front ends of a node share, so that they have one token
   * cache and one limit on failed attempts.
   *
   * @throws IllegalArgumentException if the node's local token cannot be read or created
   */
  public static Authenticator of(FrontendContext context) {
    return context.shared(
        Authenticator.class,
        () -> new Authenticator(Tokens.of(context), context.data().map(Authenticator::localToken)));
  }

  private static IssuedToken localToken(Path data) {
    try {
      return LocalToken.in(data);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot use the node's local token: " + e.getMessage(), e);
    }
  }

  /** The result of authenticating a token. */
  public sealed interface Verdict {
    /** The reason to log for a caller that has presented no token. */
    String MISSING = "no token was presented";

    /** Returns the reason to log if the token was not accepted. It never quotes the token. */
    default Optional<String> failure() {
      if (this instanceof Rejected rejected) {
        return Optional.of(rejected.reason());
      }
      return this instanceof Throttled
          ? Optional.of("too many invalid tokens from this address")
          : Optional.empty();
    }

    /** The token is valid. */
    record Accepted(Grant grant) implements Verdict {}

    /** The token is malformed, unknown, revoked or expired. */
    record Rejected(String reason) implements Verdict {}

    /** The address has presented too many invalid tokens. */
    record Throttled(Duration retryAfter) implements Verdict {}
  }

  /**
   * Authenticates a token. An address that has presented too many invalid tokens is throttled,
   * except for tokens that this node has accepted before, since many clients may share an address.
   *
   * @return fails if the token cannot be looked up in the ring
   */
  public CompletionStage<Verdict> authenticate(String text, InetAddress from) {
    Optional<Token> token = Token.parse(text);
    if (token.filter(this::wasValid).isEmpty()) {
      Optional<Duration> pause = failures.retryAfter(from);
      if (pause.isPresent()) {
        return CompletableFuture.completedFuture(new Verdict.Throttled(pause.get()));
      }
    }
    if (token.isEmpty()) {
      return CompletableFuture.completedFuture(reject("the token is malformed", from));
    }
    return find(token.get().id()).thenApply(issued -> compare(token.get(), issued, from));
  }

  private boolean wasValid(Token token) {
    return token.id().equals(Token.LOCAL)
        ? local.filter(known -> token.matches(known.hash())).isPresent()
        : tokens.wasValid(token);
  }

  private CompletableFuture<Optional<IssuedToken>> find(String id) {
    return id.equals(Token.LOCAL) ? CompletableFuture.completedFuture(local) : tokens.find(id);
  }

  private Verdict compare(Token token, Optional<IssuedToken> issued, InetAddress from) {
    return issued
        .filter(known -> token.matches(known.hash()) && !known.isExpired(Instant.now()))
        .<Verdict>map(known -> new Verdict.Accepted(known.grant()))
        .orElseGet(() -> reject("the token is unknown, revoked or expired", from));
  }

  private Verdict reject(String reason, InetAddress from) {
    failures.count(from);
    return new Verdict.Rejected(reason);
  }

  /** Returns whether an accepted token is still valid; fails if it cannot be looked up. */
  public CompletionStage<Boolean> isStillValid(Grant grant) {
    return find(grant.id())
        .thenApply(
            issued ->
                issued
                    .filter(known -> known.grant().equals(grant) && !known.isExpired(Instant.now()))
                    .isPresent());
  }
}
