package io.kringle.auth;

import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.BoundedMap;
import io.kringle.common.access.Grant;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Authenticates the client nodes that connect to a node, and rechecks their access tokens.
 * Thread-safe.
 *
 * <p>Invariant: a token is <em>in use</em> from its acceptance until the ring says that it is gone,
 * it expires, or no connection has needed it for {@link #KEPT}. A failed lookup changes nothing, so
 * the holders of a token in use stay connected, and can reconnect, during an outage.
 */
public final class ClientAuthenticator {
  static final Duration KEPT = Duration.ofMinutes(10);

  private static final int MAX_ENDED = 1_024;
  private static final String UNKNOWN = "belongs to another ring, was revoked, or has expired";

  private final LongSupplier nanos;
  private final InstantSource clock;
  private final VerifiedClaims claims;
  private final Authenticator authenticator;
  private final AuthFailureLog failures = AuthFailureLog.create();

  /** By token id, so bounded by the tokens of the ring. Guarded by this, like the next field. */
  private final Map<String, Use> inUse = new HashMap<>();

  /** The reasons why tokens in use have ended. */
  private final BoundedMap<String, String> ended = new BoundedMap<>(MAX_ENDED);

  private record Use(Grant grant, long at) {}

  /** Creates an authenticator; {@code member} is as {@link TokenService#verify}. */
  public ClientAuthenticator(
      Function<Claim, CompletionStage<Optional<byte[]>>> member,
      LongSupplier nanos,
      InstantSource clock) {
    this.clock = clock;
    this.nanos = nanos;
    claims = new VerifiedClaims(member, nanos);
    authenticator = new Authenticator(() -> claims, Optional.empty(), List::of, clock);
  }

  /** Authenticates a token; fails if it cannot be looked up. */
  public CompletionStage<Verdict> authenticateToken(String text, InetAddress from) {
    return authenticate(Claim.ofToken(text), from);
  }

  /** Authenticates the {@linkplain Claim#proofOf proof} of a node that has proved its id. */
  public CompletionStage<Verdict> authenticateProof(String text, String node, InetAddress from) {
    return authenticate(Claim.parse(text).filter(claim -> claim.isProofOf(node)), from);
  }

  private CompletionStage<Verdict> authenticate(Optional<Claim> claim, InetAddress from) {
    String id = claim.map(Claim::id).orElse("");
    Optional<Grant> known = claim.filter(claims::wasValid).flatMap(any -> use(id));
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(new Verdict.Accepted(known.get()));
    }
    return authenticator
        .authenticate(claim, from)
        .thenApply(verdict -> conclude(id, failures.recordIfFailed("client", from, id, verdict)));
  }

  private synchronized Verdict conclude(String id, Verdict verdict) {
    if (verdict instanceof Verdict.Accepted accepted) {
      inUse.put(id, new Use(accepted.grant(), nanos.getAsLong()));
      ended.remove(id);
    } else if (verdict instanceof Verdict.Rejected && !id.isEmpty()) {
      return new Verdict.Rejected("the token " + id + " " + ended.getOrDefault(id, UNKNOWN));
    }
    return verdict;
  }

  /** Returns whether an accepted token is still in use, and keeps it so. Never waits. */
  public boolean isValid(Grant grant) {
    return use(grant.id()).filter(grant::equals).isPresent();
  }

  private synchronized Optional<Grant> use(String id) {
    long now = nanos.getAsLong();
    return Optional.ofNullable(inUse.computeIfPresent(id, (same, use) -> new Use(use.grant(), now)))
        .map(Use::grant);
  }

  /** Checks the tokens in use. Must be called about once a second. */
  public void recheck() {
    for (Grant grant : needed()) {
      if (hasExpired(grant)) {
        end(grant);
      } else {
        var unusedOutage =
            authenticator
                .isStillValid(grant)
                .thenAccept(isValid -> {
                  if (!isValid) {
                    end(grant);
                  }
                });
      }
    }
  }

  private synchronized List<Grant> needed() {
    long now = nanos.getAsLong();
    inUse.values().removeIf(use -> now - use.at() > KEPT.toNanos());
    return inUse.values().stream().map(Use::grant).toList();
  }

  private boolean hasExpired(Grant grant) {
    return grant.expires().filter(end -> !clock.instant().isBefore(end)).isPresent();
  }

  private synchronized void end(Grant grant) {
    inUse.remove(grant.id());
    ended.put(
        grant.id(),
        hasExpired(grant) ? "expired at " + grant.expires().orElseThrow() : "was revoked");
  }
}
