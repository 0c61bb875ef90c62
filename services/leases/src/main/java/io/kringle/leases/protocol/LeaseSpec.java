package io.kringle.leases.protocol;

import io.kringle.DurationText;
import io.kringle.KringleLeases;
import io.kringle.common.RequestKey;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.messages.LeaseMessage.Bid;
import java.time.Duration;
import java.util.Optional;

/**
 * The validated arguments of a call that acquires a lease.
 *
 * @param maxWait zero to give up if nothing is free
 * @param detachedHolder the holder's name, if the holder renews the lease itself
 * @param bid present if the name is that of a singleton
 * @param key the idempotency key of a detached lease
 */
public record LeaseSpec(
    String name,
    boolean isPool,
    Duration ttl,
    Duration maxWait,
    Optional<String> detachedHolder,
    Optional<Bid> bid,
    Optional<RequestKey> key) {

  public LeaseSpec {
    LeaseFields.name("name", name);
    detachedHolder.ifPresent(holder -> LeaseFields.name("holder", holder));
    if (ttl.compareTo(KringleLeases.MIN_TTL) < 0 || ttl.compareTo(KringleLeases.MAX_TTL) > 0) {
      throw new IllegalArgumentException(
          "the ttl must be between 1s and 24h, was " + DurationText.of(ttl));
    }
    if (maxWait.isNegative()) {
      throw new IllegalArgumentException(
          "the maximum time to wait for a lease must not be negative, was "
              + DurationText.of(maxWait));
    }
    ttl = Duration.ofMillis(ttl.toMillis());
    maxWait = maxWait.compareTo(KringleLeases.FOREVER) > 0 ? KringleLeases.FOREVER : maxWait;
  }

  /** Creates the arguments for a lease, or for a resource of a pool. */
  public LeaseSpec(
      String name,
      boolean isPool,
      Duration ttl,
      Duration maxWait,
      Optional<String> detachedHolder) {
    this(name, isPool, ttl, maxWait, detachedHolder, Optional.empty(), Optional.empty());
  }

  /** Returns the arguments from which a {@link SingletonCandidate} derives its bids. */
  public static LeaseSpec ofSingleton(String name, int count, Duration ttl) {
    return new LeaseSpec(name, false, ttl, KringleLeases.FOREVER, Optional.empty())
        .withBid(new Bid(count, 0, false));
  }

  LeaseSpec withBid(Bid newBid) {
    return new LeaseSpec(name, isPool, ttl, maxWait, detachedHolder, Optional.of(newBid), key);
  }

  /** Returns a copy with an idempotency key, or without. */
  public LeaseSpec withKey(Optional<RequestKey> newKey) {
    return new LeaseSpec(name, isPool, ttl, maxWait, detachedHolder, bid, newKey);
  }

  /**
   * Returns the part of a time to live on which a holder may rely. The holder's time ends before
   * the leader's unless their clock rates differ by more than an eighth.
   */
  public static Duration validity(Duration ttl) {
    return Duration.ofMillis(ttl.toMillis() * 8 / 9);
  }
}
