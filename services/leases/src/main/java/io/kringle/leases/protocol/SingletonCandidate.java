package io.kringle.leases.protocol;

import io.kringle.common.BackOff;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.leases.messages.LeaseMessage.Bid;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Optional;

/**
 * Competes with other nodes for a lease that lets this node run an instance of a background job (a
 * singleton). Used on the event loop only.
 *
 * <p>The candidate keeps one waiter in line, and replaces it whenever its {@link Bid} changes. A
 * node that cannot start an instance has a waiter too, so that listings show the empty slots.
 */
public final class SingletonCandidate {

  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

  private final World world;
  private final LeaseClient client;
  private final LeaseSpec template;
  private final int count;
  private final Host host;

  private Optional<LocalLease> waiting = Optional.empty();

  /** While true, the node takes only one slot, so that nodes that start together share them. */
  private boolean isNew = true;

  private boolean isBackingOff;
  private boolean isStopped;
  private Duration backoff = MIN_BACKOFF;
  private long lastFailure;
  private Timer backoffTimer = Timer.NONE;

  /** Runs the node's instances, and calls {@link #changed} when one of its answers changes. */
  public interface Host {

    /** Starts an instance, which {@link #running} counts from now on. The host ends the lease. */
    void start(LocalLease lease);

    /** Returns the number of instances that are not yet closed. */
    int running();

    /** Returns whether the node may start another instance. */
    boolean isReady();

    /** Reports that the node cannot join the line. Unless it was denied, the candidate retries. */
    void rejected(Failure failure);
  }

  SingletonCandidate(World world, LeaseClient client, LeaseSpec template, Host host) {
    this.world = world;
    this.client = client;
    this.template = template;
    this.host = host;
    count = template.bid().orElseThrow().count();
    world.after(
        template.ttl().dividedBy(2),
        () -> {
          isNew = false;
          changed();
        });
  }

  /** Joins the line, or replaces the waiter if its bid is out of date. */
  public void changed() {
    int running = Math.min(count, host.running());
    boolean isReady = host.isReady() && !isBackingOff && !(isNew && running > 0);
    LeaseSpec spec = template.withBid(new Bid(count, running, isReady));
    Optional<LocalLease> old = waiting;
    if (!isStopped && old.filter(lease -> lease.spec().equals(spec)).isEmpty()) {
      waiting = Optional.of(client.acquire(spec, this::onResult));
      old.ifPresent(this::withdraw);
    }
  }

  private void onResult(Result<Optional<LocalLease>> result) {
    if (result instanceof Result.Ok<Optional<LocalLease>> ok) {
      // An empty result is that of a withdrawn waiter.
      if (ok.value().isPresent()) {
        waiting = Optional.empty();
        host.start(ok.value().get());
        changed();
      }
    } else if (result instanceof Result.Failed<Optional<LocalLease>> failed) {
      waiting = waiting.filter(lease -> lease.state == LocalLease.State.WAITING);
      isStopped |= failed.failure().kind() == Failure.Kind.PERMISSION_DENIED;
      if (failed.failure().kind() != Failure.Kind.CLOSED) {
        host.rejected(failed.failure());
        world.after(MIN_BACKOFF, this::changed);
      }
    }
  }

  /** Leaves the slots to other nodes for a while, because an instance has failed. */
  public void backOff() {
    boolean isRepeated = world.now() - lastFailure < MAX_BACKOFF.multipliedBy(2).toNanos();
    Duration delay = isRepeated ? backoff : MIN_BACKOFF;
    backoff = BackOff.grow(delay, 2, MAX_BACKOFF);
    lastFailure = world.now();
    isBackingOff = true;
    backoffTimer.cancel();
    backoffTimer =
        world.after(
            delay,
            () -> {
              isBackingOff = false;
              changed();
            });
    changed();
  }

  /** Leaves the line for good. The leases of running instances are not affected. */
  public void stop() {
    isStopped = true;
    waiting.ifPresent(this::withdraw);
    waiting = Optional.empty();
  }

  private void withdraw(LocalLease lease) {
    client.release(lease, ignored -> {});
  }
}
