package io.kringle.auth;

import io.kringle.common.access.Grant;
import io.kringle.spi.FrontendContext;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Verifies the tokens that callers present. Thread-safe. */
public final class Authenticator {
  private final Supplier<TokenSource> tokens;
  private final Optional<IssuedToken> local;
  private final InstantSource clock;
  private final AuthFailureLimiter failures = new AuthFailureLimiter(System::nanoTime);

  public Authenticator(Tokens tokens, Optional<IssuedToken> local) {
    this(tokens::source, local, InstantSource.system());
  }

  Authenticator(Supplier<TokenSource> tokens, Optional<IssuedToken> local, InstantSource clock) {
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
                context.node().clock()::now));
  }

  /** A node may become a client after its front ends have started. */
  private static Supplier<TokenSource> source(FrontendContext context) {
    TokenService service = context.node().feature(TokenService.class);
    TokenSource stored = Tokens.of(context).source();
    CompletableFuture<?> ended = context.node().ended().onLoop().toCompletableFuture();
    Tokens.of(context).recovery.follow(() -> !ended.isDone() && !service.isClient());
    TokenSource asked = new VerifiedClaims(service::verify, System::nanoTime);
    return () -> service.isClient() ? asked : stored;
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
    return authenticate(Claim.ofToken(text), from);
  }

  /**
   * Authenticates a token for a step of a recovery. If the ring cannot look it up, this also
   * accepts the admin token from {@code kringle init}, unless this node has seen it revoked.
   */
  public CompletionStage<Verdict> authenticateForRecovery(String text, InetAddress from) {
    Optional<Claim> claim = Claim.ofToken(text);
    return authenticate(claim, from)
        .exceptionallyCompose(
            failure ->
                claim
                    .flatMap(tokens.get()::forRecovery)
                    .map(
                        known ->
                            CompletableFuture.<Verdict>completedFuture(
                                new Verdict.Accepted(known.grant())))
                    .orElseGet(() -> CompletableFuture.failedFuture(failure)));
  }

  /** A repeated claim is no new guess: all processes of an application may have one wrong token. */
  CompletionStage<Verdict> authenticate(Optional<Claim> claim, InetAddress from) {
    boolean isRepeated = claim.filter(tokens.get()::isRepeated).isPresent();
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
        .thenApply(
            issued ->
                issued
                    .filter(known -> !known.isExpired(clock.instant()))
                    .<Verdict>map(known -> new Verdict.Accepted(known.grant()))
                    .orElseGet(
                        () -> isRepeated ? new Verdict.Rejected(reason) : reject(reason, from)));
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

  /** Returns whether an accepted token is still valid; fails if it cannot be looked up. */
  public CompletionStage<Boolean> isStillValid(Grant grant) {
    return find(grant.id())
        .thenApply(
            issued ->
                issued
                    .filter(
                        known -> known.grant().equals(grant) && !known.isExpired(clock.instant()))
                    .isPresent());
  }
}
