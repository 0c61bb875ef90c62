package io.kringle.caches.protocol;

import io.kringle.KringleCache;
import io.kringle.caches.messages.CacheKey;
import io.kringle.common.FairShare;
import io.kringle.common.Timer;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.service.ServiceContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Lets only one node at a time load a missing cache entry, as memcache's leases do (Nishtala et
 * al., NSDI 2013). The leases of a shard exist only in the memory of its leader. So they need
 * neither a log entry nor space, and a new leader, which may have missed an invalidation, honours
 * none of them.
 *
 * <p>Invariant: a token is valid only if its key has not been written or invalidated since it was
 * drawn.
 */
final class LoadLeases {

  private static final int LEASE_BYTES = 256;

  /** All shards together leave most of a leader's memory to the other features. */
  private static final int MEMORY_DIVISOR = 4 * CacheKey.SHARDS;

  private final ServiceContext context;
  private final Map<String, Lease> leases = new LinkedHashMap<>();
  private final FairShare shares;

  private static final class Lease {
    final String chargedTo;
    final long session;
    final long token;
    Timer expiry = Timer.NONE;

    Lease(String chargedTo, long session, long token) {
      this.chargedTo = chargedTo;
      this.session = session;
      this.token = token;
    }
  }

  LoadLeases(ServiceContext context) {
    this.context = context;
    shares =
        FairShare.ofStored(Long.MAX_VALUE, context.host().memory().limitBytes() / MEMORY_DIVISOR);
  }

  /**
   * Returns the token of the session's lease; empty if another session has the key, or the leases
   * of the shard fill its memory or the caller's share of it.
   */
  OptionalLong acquire(String key, long session) {
    Lease lease = leases.get(key);
    if (lease == null) {
      String caller = context.tokens().caller();
      if (!shares.admits(caller)) {
        return OptionalLong.empty();
      }
      lease = new Lease(caller, session, context.random().nextLong() | 1);
      leases.put(key, lease);
      charge(caller, bytesOf(key));
    }
    return lease.session == session && renew(key, lease.token)
        ? OptionalLong.of(lease.token)
        : OptionalLong.empty();
  }

  boolean isValid(String key, long token) {
    Lease lease = leases.get(key);
    return lease != null && lease.token == token;
  }

  boolean renew(String key, long token) {
    Lease lease = leases.get(key);
    if (lease == null || lease.token != token) {
      return false;
    }
    lease.expiry.cancel();
    lease.expiry = context.after(KringleCache.TAKEOVER_DELAY, () -> end(key));
    return true;
  }

  /** Ends the lease of a key, if it has one, and wakes those who wait for it. */
  void end(String key) {
    Lease lease = leases.remove(key);
    if (lease != null) {
      lease.expiry.cancel();
      charge(lease.chargedTo, -bytesOf(key));
      context.wake(key);
    }
  }

  void endAll(String prefix) {
    leases.keySet().stream().filter(key -> key.startsWith(prefix)).toList().forEach(this::end);
  }

  private void charge(String token, long bytes) {
    shares.add(token, 0, bytes);
    context.tokens().charge(token, bytes);
  }

  private static long bytesOf(String key) {
    return LEASE_BYTES + LeaderMemory.bytesOf(key);
  }

  long heapBytes() {
    return shares.bytes();
  }
}
