package io.kringle.leases.runtime;

import io.kringle.DetachedLease;
import io.kringle.KringleFuture;
import io.kringle.KringlePool;
import io.kringle.Lease;
import io.kringle.PoolStatus;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.node.spi.CallQueue;
import java.time.Duration;
import java.util.Optional;

/**
 * The application's handle to one named pool of resources, such as IP addresses: adds and removes
 * resources, and leases each to at most one holder.
 */
record LivePool(LiveLeases leases, String name) implements KringlePool {

  @Override
  public KringleFuture<Void> add(String resource) {
    return change(resource, true);
  }

  @Override
  public KringleFuture<Void> remove(String resource) {
    return change(resource, false);
  }

  private KringleFuture<Void> change(String resource, boolean isAdded) {
    return leases
        .call(name, () -> new LeaseMessage.ChangePool(name, resource, isAdded))
        .onLoop()
        .thenRun(() -> {});
  }

  @Override
  public KringleFuture<Lease> acquire(Duration ttl, Duration wait) {
    return leases.acquire(name, true, ttl, wait);
  }

  @Override
  public KringleFuture<Optional<Lease>> tryAcquire(Duration ttl) {
    return leases.tryAcquire(name, true, ttl);
  }

  @Override
  public KringleFuture<DetachedLease> acquireDetached(String holder, Duration ttl, Duration wait) {
    return leases.acquireDetached(name, true, holder, ttl, wait);
  }

  @Override
  public KringleFuture<PoolStatus> status(String after, int limit) {
    return CallQueue.harmless(
        leases
            .call(name, () -> new LeaseMessage.ListResources(name, after, limit))
            .onLoop()
            .thenApply(this::statusOf));
  }

  private PoolStatus statusOf(LeaseMessage.Listing page) {
    return new PoolStatus(
        name,
        page.size(),
        page.free(),
        page.waiters(),
        page.rows().stream()
            .map(row ->
                new PoolStatus.Member(row.name(), row.isRemoved(), LiveLeases.statusOf(name, row)))
            .toList());
  }
}
