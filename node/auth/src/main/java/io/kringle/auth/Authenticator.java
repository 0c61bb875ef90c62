package io.kringle.auth;

import io.kringle.common.BoundedMap;
import io.kringle.common.access.Grant;
import io.kringle.common.io.FileFailures;
import io.kringle.spi.FrontendContext;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Verifies the access tokens that callers present. Thread-safe. */
public final class Authenticator {
  /** The texts of the latest claims that were not accepted. */
  private final Set<String> rejected =
      Collections.synchronizedSet(BoundedMap.newSet(TokenCache.MAX_SIZE));

  private final Supplier<TokenSource> tokens;
  private final Optional<IssuedToken> local;
  private final Supplier<List<PublicKey>> ringKeys;
  private final InstantSource clock;
  private final AuthFailureLimiter failures = new AuthFailureLimiter(System::nanoTime);

  public Authenticator(Tokens tokens, Optional<IssuedToken> local) {
    this(tokens::source, local, List::of, InstantSource.system());
  }

  Authenticator(
      Supplier<TokenSource> tokens,
      Optional<IssuedToken> local,
      Supplier<List<PublicKey>> ringKeys,
      InstantSource clock) {
    this.ringKeys = ringKeys;
    this.clock = clock;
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
        () ->
            new Authenticator(
                source(context),
                context.data().map(Authenticator::localToken),
                context.node().feature(TokenService.class)::ringKeys,
                context.node().clock()::now));
  }

  /** A node may become a client after its front ends have started. */
  private static Supplier<TokenSource> source(FrontendContext context) {
    TokenService service = context.node().feature(TokenService.class);
    TokenSource stored = Tokens.of(context).source();
    TokenSource asked = new VerifiedClaims(service::verify, System::nanoTime);
    return () -> service.isClient() ? asked : stored;
  }

  private static IssuedToken localToken(Path data) {
    try {
      return LocalToken.in(data);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot use the node's local token: " + FileFailures.explain(e), e);
    }
  }

  /** The result of authenticating a token. */
  public sealed interface Verdict {
    /** The reason to log for a caller that has presented no token. */
    String MISSING = "no token was presented";

    /** The reason for rejecting a token from {@code kringle init} that has no record. */
    String LOST = "the token is unknown: it belongs to another ring, or was lost with its range";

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
    return RingKeyToken.isOne(text) && failures.retryAfter(from).isEmpty()
        ? CompletableFuture.completedFuture(verifySigned(text, from))
        : authenticate(Claim.ofToken(text), from);
  }

  private Verdict verifySigned(String text, InetAddress from) {
    String reason =
        "the node does not trust this ring key, or the clocks differ by more than an hour";
    return RingKeyToken.verify(text, ringKeys.get(), clock.instant())
        .<Verdict>map(Verdict.Accepted::new)
        .orElseGet(() -> reject(reason, from));
  }

  /** A repeated claim is no new guess: all processes of an application may have one wrong token. */
  CompletionStage<Verdict> authenticate(Optional<Claim> claim, InetAddress from) {
    boolean isRepeated = claim.map(Claim::text).filter(rejected::contains).isPresent();
    if (!isRepeated && claim.filter(this::wasValid).isEmpty()) {
      Optional<Duration> pause = failures.retryAfter(from);
      if (pause.isPresent()) {
        return CompletableFuture.completedFuture(new Verdict.Throttled(pause.get()));
      }
    }
    if (claim.isEmpty()) {
      return CompletableFuture.completedFuture(reject("the token is malformed", from));
    }
    String reason = "the token is unknown, revoked or expired";
    return verify(claim.get())
        .thenCompose(issued -> {
          Optional<Grant> grant = unexpired(issued);
          if (grant.isPresent()) {
            return CompletableFuture.completedFuture(new Verdict.Accepted(grant.get()));
          }
          if (rejected.add(claim.get().text())) {
            failures.count(from);
          }
          return tokens
              .get()
              .isLost(claim.get())
              .thenApply(isLost -> new Verdict.Rejected(isLost ? Verdict.LOST : reason));
        });
  }

  private boolean wasValid(Claim claim) {
    return claim.isLocal()
        ? local.filter(claim::matches).isPresent()
        : tokens.get().wasValid(claim);
  }

  private CompletableFuture<Optional<IssuedToken>> verify(Claim claim) {
    return claim.isLocal()
        ? CompletableFuture.completedFuture(local.filter(claim::matches))
        : tokens.get().verify(claim);
  }

  private CompletableFuture<Optional<IssuedToken>> find(String id) {
    return id.equals(Token.LOCAL)
        ? CompletableFuture.completedFuture(local)
        : tokens.get().find(id);
  }

  private Verdict reject(String reason, InetAddress from) {
    failures.count(from);
    return new Verdict.Rejected(reason);
  }

  private Optional<Grant> unexpired(Optional<IssuedToken> issued) {
    return issued.filter(known -> !known.isExpired(clock.instant())).map(IssuedToken::grant);
  }

  /** Returns whether an accepted token is still valid; fails if it cannot be looked up. */
  public CompletionStage<Boolean> isStillValid(Grant grant) {
    if (grant.id().startsWith(RingKeyToken.ID)) {
      return CompletableFuture.completedFuture(
          ringKeys.get().stream().map(RingKeyToken::grantOf).anyMatch(grant::equals));
    }
    return find(grant.id()).thenApply(issued -> unexpired(issued).equals(Optional.of(grant)));
  }
}
