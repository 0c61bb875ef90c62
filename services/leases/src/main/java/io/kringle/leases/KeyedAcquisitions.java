package io.kringle.leases;

import io.kringle.DetachedLease;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.common.RequestKey;
import java.time.Duration;

/** Acquires detached leases for the HTTP gateway, whose clients repeat requests. */
public interface KeyedAcquisitions {
  /**
   * Acquires like {@link KringleLeases#acquireDetached}, or from a pool. While an earlier request
   * with the key holds a lease or waits for one, this call takes that over.
   */
  KringleFuture<DetachedLease> acquire(
      String name, boolean isPool, String holder, Duration ttl, Duration wait, RequestKey key);
}
