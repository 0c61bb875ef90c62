package io.kringle.leases.runtime;

import io.kringle.DurationText;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.Lease;
import io.kringle.Names;
import io.kringle.Registration;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.protocol.LeaseClaim;
import io.kringle.leases.protocol.LeaseRequest;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Implements {@link Lease}, the application's thread-safe handle to a lease that it holds. Its
 * timers do not belong to the protocol, so they also fire while the node restarts.
 */
final class LiveLease implements Lease, LeaseClaim.Holder {

  private final NodeContext context;
  private final Executor handlers;
  private final Consumer<LiveLease> onEnd;
  private final LeaseRequest request;
  private final LeaseMessage.Granted grant;
  private final Optional<Id> ring;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  /** The claim in the current instance of the node. Event loop only. */
  private LeaseClaim claim;

  private volatile Validity validity;

  /** Written while holding this object's lock, which also guards {@code watches}. */
  private volatile Phase phase = Phase.HELD;

  private final List<Watch> watches = new ArrayList<>();

  private enum Phase {
    HELD,
    LOST,
    RELEASED
  }

  /** Each instance of the node has its own clock. */
  private static final class Validity {

    private final LongSupplier clock;

    /** Mutable, so that renewing thousands of leases creates no long-lived garbage. */
    private volatile long until;

    Validity(LongSupplier clock, long until) {
      this.clock = clock;
      this.until = until;
    }
  }

  /** Creates the lease in the step in which its claim is granted. */
  LiveLease(
      NodeContext context,
      Executor handlers,
      ProtocolStack stack,
      LeaseClaim claim,
      Consumer<LiveLease> onEnd) {
    this.context = context;
    this.handlers = handlers;
    this.onEnd = onEnd;
    this.claim = claim;
    request = claim.request();
    grant = claim.grant();
    ring = stack.ringId();
    validity = new Validity(stack.layer(LeasesLayer.class).clock(), claim.validUntil());
  }

  /** Loses the lease if the node has restarted into another ring than the one that granted it. */
  void loseUnlessIn(Optional<Id> present) {
    if (!present.equals(ring)) {
      lost();
    }
  }

  /** Moves the lease to a restarted instance of the node. */
  void resume(ProtocolStack stack) {
    LeasesLayer layer = stack.layer(LeasesLayer.class);
    long now = layer.clock().getAsLong();
    Duration left = remaining();
    if (left.isZero()) {
      lost();
    } else {
      claim = layer.client().adopt(request, grant, now + left.toNanos());
      claim.heldBy(this);
      validity = new Validity(layer.clock(), claim.validUntil());
    }
  }

  @Override
  public String name() {
    return request.name();
  }

  @Override
  public String resource() {
    return grant.resource();
  }

  @Override
  public long token() {
    return grant.token();
  }

  @Override
  public boolean isValid() {
    return !remaining().isZero();
  }

  @Override
  public Duration remaining() {
    Validity current = validity;
    long nanos = current.until - current.clock.getAsLong();
    if (nanos <= 0) {
      lost();
    }
    return phase == Phase.HELD ? Duration.ofNanos(nanos) : Duration.ZERO;
  }

  @Override
  public boolean hasEnded() {
    return phase != Phase.HELD;
  }

  @Override
  public void extended(long validUntil) {
    validity.until = validUntil;
  }

  @Override
  public void lost() {
    end(Phase.LOST, handlers);
  }

  /** Loses the lease, and runs the holder's actions on the given executor. */
  void lose(Executor executor) {
    end(Phase.LOST, executor);
  }

  private void end(Phase outcome, Executor executor) {
    List<Watch> pending;
    synchronized (this) {
      if (phase != Phase.HELD) {
        return;
      }
      phase = outcome;
      pending = List.copyOf(watches);
      watches.clear();
    }
    onEnd.accept(this);
    for (Watch watch : pending) {
      watch.timer.close();
      if (outcome == Phase.LOST) {
        executor.execute(watch.action);
      }
    }
  }

  @Override
  public void onExpiring(Duration notice, Runnable action) {
    Duration max = request.ttl().dividedBy(3);
    if (notice.isNegative() || notice.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "the notice before expiry must be between 0s and a third of the lease's ttl, %s, was %s"
              .formatted(DurationText.of(max), DurationText.of(notice)));
    }
    Watch watch = new Watch(notice, Objects.requireNonNull(action, "the action is null"));
    Phase seen;
    synchronized (this) {
      seen = phase;
      if (seen == Phase.HELD) {
        watches.add(watch);
      }
    }
    if (seen == Phase.HELD) {
      watch.check();
    } else if (seen == Phase.LOST) {
      handlers.execute(action);
    }
  }

  /** An action that waits for the remaining time to fall to {@code notice}. */
  private final class Watch {

    private final Duration notice;
    private final Runnable action;
    private volatile Registration timer = () -> {};

    Watch(Duration notice, Runnable action) {
      this.notice = notice;
      this.action = action;
    }

    void check() {
      Duration delay = remaining().minus(notice);
      boolean isDue;
      synchronized (LiveLease.this) {
        boolean isEarly = delay.compareTo(Duration.ZERO) > 0;
        if (isEarly && phase == Phase.HELD) {
          timer = context.loopClock().after(delay, this::check);
        }
        isDue = !isEarly && watches.remove(this);
      }
      if (isDue) {
        handlers.execute(action);
      }
    }
  }

  @Override
  public KringleFuture<Void> release() {
    if (isReleased.getAndSet(true)) {
      return context.calls().failed(notHeld("was already released"));
    }
    boolean wasValid = isValid();
    end(Phase.RELEASED, handlers);
    KringleFuture<LeaseMessage> released =
        context
            .calls()
            .ask((stack, done) -> stack.layer(LeasesLayer.class).client().release(claim, done));
    return wasValid
        ? released.thenRun(() -> {})
        : context.calls().failed(notHeld("was lost before it was released"));
  }

  private KringleException notHeld(String reason) {
    return new KringleException(KringleException.Kind.NOT_HELD, "the " + this + " " + reason);
  }

  @Override
  public void close() {
    if (!isReleased.get()) {
      var unused = release();
    }
  }

  @Override
  public String toString() {
    return "lease " + Names.abbreviate(name()) + " with token " + token();
  }
}
