package io.kringle.http.route;

import io.kringle.common.FairShare;
import io.kringle.common.access.Grant;
import java.util.Optional;

/**
 * Divides a resource among the access tokens of HTTP callers with a {@link FairShare}, and explains
 * its rejections. Callers of a node that requires no tokens have no share. Thread-safe.
 */
public final class SharedLimit {
  private final FairShare shares;
  private final String resource;
  private final String exhausted;

  /**
   * Creates a limit.
   *
   * @param resource what is limited, such as "uploads"
   * @param exhausted the reason to give when too little is left for anyone
   */
  public SharedLimit(long max, String resource, String exhausted) {
    this.shares = FairShare.ofStored(Long.MAX_VALUE, max);
    this.resource = resource;
    this.exhausted = exhausted;
  }

  /**
   * Takes a positive amount. A sole amount may exceed the maximum, unless that is zero.
   *
   * @return the reason why nothing was taken; empty if the caller must {@link #release} the amount
   */
  public Optional<String> take(Grant caller, long amount) {
    if (shares.tryAdd(user(caller), amount)) {
      return Optional.empty();
    }
    return Optional.of(
        shares.fits(amount) && !caller.equals(Grant.OPEN)
            ? "the token '%s' has used up its share of this node's %s; retry later, or use another node"
                .formatted(caller.name(), resource)
            : exhausted);
  }

  /** Returns an amount that the caller has taken. */
  public void release(Grant caller, long amount) {
    shares.add(user(caller), 0, -amount);
  }

  private static String user(Grant caller) {
    return caller.equals(Grant.OPEN) ? FairShare.ANONYMOUS : caller.id();
  }
}
