package io.kringle.workloads.leases;

import io.kringle.DetachedLease;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.common.RequestKey;
import io.kringle.leases.KeyedAcquisitions;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A simulated client's request for a lease, or for a resource of a pool.
 *
 * @param isDetached whether the application renews the lease itself, as an HTTP client would
 */
record LeaseRequest(
    RingContext context,
    Application node,
    String name,
    boolean isPool,
    boolean isDetached,
    Duration ttl,
    Duration maxWait) {
  private static final String HOLDER = "a client";

  /** Sends the request. The result is empty without a lease that is still valid. */
  void send(Consumer<Optional<Belief>> done) {
    KringleLeases leases = node.kringle().leases();
    Consumer<KringleException> failed = failure -> done.accept(Optional.empty());
    if (isDetached) {
      long sentNanos = node.kringle().clock().nanos();
      RequestKey key =
          RequestKey.of("lease " + context.random().between(0, 1 << 30), "", new byte[0]);
      context.onOutcome(
          acquire(key, maxWait), lease -> new Renewals(lease, key, sentNanos).begin(done), failed);
    } else {
      context.onOutcome(
          isPool ? leases.pool(name).acquire(ttl, maxWait) : leases.acquire(name, ttl, maxWait),
          lease -> {
            // A paused node may learn of its lease when that has long passed on.
            Belief belief =
                new Belief(node, lease.resource(), lease.token(), lease::isValid, lease::close);
            done.accept(Optional.of(belief).filter(Belief::isValid));
          },
          failed);
    }
  }

  private KringleFuture<DetachedLease> acquire(RequestKey key, Duration wait) {
    return node.kringle()
        .feature(KeyedAcquisitions.class)
        .acquire(name, isPool, HOLDER, ttl, wait, key);
  }

  /** Renews a detached lease until the belief in it ends. */
  private final class Renewals {
    private final DetachedLease lease;
    private final RequestKey key;
    private long validUntilNanos;

    Renewals(DetachedLease lease, RequestKey key, long sentNanos) {
      this.lease = lease;
      this.key = key;
      validUntilNanos = sentNanos + lease.validFor().toNanos();
    }

    private long nanosLeft() {
      return validUntilNanos - node.kringle().clock().nanos();
    }

    /** The time of a wait counts against the lease, so the holder may have to renew it first. */
    void begin(Consumer<Optional<Belief>> done) {
      Runnable believe =
          () -> {
            Belief belief =
                new Belief(
                    node, lease.resource(), lease.token(), () -> nanosLeft() > 0, this::release);
            node.after(ttl.dividedBy(4), () -> keep(belief));
            done.accept(Optional.of(belief).filter(Belief::isValid));
          };
      if (nanosLeft() > ttl.toNanos() / 2) {
        believe.run();
      } else {
        renew(() -> true, believe);
      }
    }

    /** A late copy of the request must not take the lease again. A restore forgets its key. */
    private void release() {
      context.onSuccess(
          node.kringle().leases().release(name, lease.token()),
          _ -> {
            if (!context.hasOperator()) {
              context.onSuccess(
                  acquire(key, Duration.ZERO),
                  _ -> context.fail("the key of a released lease acquired " + name + " again"));
            }
          });
    }

    private void keep(Belief belief) {
      if (belief.isValid()) {
        renew(belief::isValid, () -> {});
        node.after(ttl.dividedBy(3), () -> keep(belief));
      }
    }

    private void renew(BooleanSupplier counts, Runnable then) {
      long sentNanos = node.kringle().clock().nanos();
      context.onOutcome(
          node.kringle().leases().renew(name, lease.token()),
          renewed -> {
            if (counts.getAsBoolean()) {
              validUntilNanos = Math.max(validUntilNanos, sentNanos + renewed.validFor().toNanos());
            }
            then.run();
          },
          failure -> then.run());
    }
  }
}
