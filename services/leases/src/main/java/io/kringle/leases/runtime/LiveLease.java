package io.kringle.leases.runtime;

import io.kringle.DurationText;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.Lease;
import io.kringle.Names;
import io.kringle.Registration;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Implements {@link Lease}, the application's thread-safe handle to a lease that it holds. Its
 * timers do not belong to the protocol, so they also fire while the node restarts.
 */
final class LiveLease implements Lease, LocalLease.Holder {

  private final NodeContext context;
  private final Executor handlers;
  private final Consumer<LiveLease> onEnd;
  private final LeaseSpec spec;
  private final LeaseMessage.Granted granted;
  private final Optional<Id> ring;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  /** The lease's state in the current instance of the node. Event loop only. */
  private LocalLease local;

  private volatile Validity validity;

  /** Written while holding this object's lock, which also guards {@code watches}. */
  private volatile Phase phase = Phase.HELD;

  private final List<ExpiryNotice> watches = new ArrayList<>();

  /** Whether the node stops, so that every notice is due. Guarded by this object's lock. */
  private boolean isStopping;

  /** The end of the latest notice that was given, on the loop's clock. Guarded likewise. */
  private long noticeEnd;

  /** Completes when the holder's work in progress has ended. Guarded likewise. */
  private CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

  private final CompletableFuture<Void> released = new CompletableFuture<>();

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

  /** Creates the lease in the step in which it is granted. */
  LiveLease(
      NodeContext context,
      Executor handlers,
      ProtocolStack stack,
      LocalLease local,
      Consumer<LiveLease> onEnd) {
    this.context = context;
    this.handlers = handlers;
    this.onEnd = onEnd;
    this.local = local;
    spec = local.spec();
    granted = local.granted();
    ring = stack.ringId();
    noticeEnd = context.loopClock().nanos();
    validity = new Validity(stack.layer(LeasesLayer.class).clock(), local.validUntil());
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
      local = layer.client().adopt(spec, granted, now + left.toNanos());
      local.heldBy(this);
      validity = new Validity(layer.clock(), local.validUntil());
    }
  }

  @Override
  public String name() {
    return spec.name();
  }

  @Override
  public String resource() {
    return granted.resource();
  }

  @Override
  public long token() {
    return granted.token();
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
    end(Phase.LOST);
  }

  private void end(Phase outcome) {
    List<ExpiryNotice> pending;
    synchronized (this) {
      if (phase != Phase.HELD) {
        return;
      }
      phase = outcome;
      pending = List.copyOf(watches);
      watches.clear();
      if (outcome == Phase.LOST) {
        pending.forEach(ExpiryNotice::begin);
      }
    }
    onEnd.accept(this);
    for (ExpiryNotice watch : pending) {
      watch.timer.close();
      if (outcome == Phase.LOST) {
        handlers.execute(watch);
      }
    }
  }

  /** Starts the actions that have asked for a notice, now and from now on. */
  void giveNotice() {
    List<ExpiryNotice> pending;
    synchronized (this) {
      isStopping = true;
      pending = List.copyOf(watches);
    }
    pending.forEach(ExpiryNotice::check);
  }

  /** Completes when the notices given so far have passed, or the holder releases the lease. */
  CompletableFuture<Void> noticePassed() {
    Duration left = noticeLeft();
    if (left.isZero()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> passed = released.copy();
    Registration timer = context.loopClock().after(left, () -> passed.complete(null));
    return passed.thenRun(timer::close);
  }

  private synchronized Duration noticeLeft() {
    return Duration.ofNanos(Math.max(0, noticeEnd - context.loopClock().nanos()));
  }

  /** Completes when the actions started so far have returned, or the holder releases the lease. */
  synchronized CompletableFuture<?> actionsReturned() {
    return CompletableFuture.anyOf(work, released);
  }

  /** Keeps a stopping node from releasing the lease until the given work has ended. */
  synchronized void keepUntil(CompletableFuture<Void> ended) {
    work = CompletableFuture.allOf(work, ended);
  }

  /** Returns whether the node may release a lease that it has taken from its holder. */
  synchronized boolean mayPassOn() {
    return work.isDone() && noticeLeft().isZero();
  }

  LocalLease local() {
    return local;
  }

  @Override
  public void onExpiring(Duration notice, Runnable action) {
    Duration max = spec.ttl().dividedBy(3);
    if (notice.isNegative() || notice.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "the notice before expiry must be between 0s and a third of the lease's ttl, %s, was %s"
              .formatted(DurationText.of(max), DurationText.of(notice)));
    }
    ExpiryNotice watch =
        new ExpiryNotice(notice, Objects.requireNonNull(action, "the action is null"));
    Phase seen;
    synchronized (this) {
      seen = phase;
      if (seen == Phase.HELD) {
        watches.add(watch);
      } else if (seen == Phase.LOST) {
        watch.begin();
      }
    }
    if (seen == Phase.HELD) {
      watch.check();
    } else if (seen == Phase.LOST) {
      handlers.execute(watch);
    }
  }

  /** An action that waits for the remaining time to fall to {@code notice}. */
  private final class ExpiryNotice implements Runnable {

    private final Duration notice;
    private final Runnable action;
    private final CompletableFuture<Void> returned = new CompletableFuture<>();
    private volatile Registration timer = () -> {};

    ExpiryNotice(Duration notice, Runnable action) {
      this.notice = notice;
      this.action = action;
    }

    void check() {
      Duration delay = remaining().minus(notice);
      boolean isDue;
      synchronized (LiveLease.this) {
        timer.close();
        boolean isEarly = delay.compareTo(Duration.ZERO) > 0 && (!isStopping || notice.isZero());
        if (isEarly && watches.contains(this)) {
          timer = context.loopClock().after(delay, this::check);
        }
        isDue = !isEarly && watches.remove(this);
        if (isDue) {
          begin();
        }
      }
      if (isDue) {
        handlers.execute(this);
      }
    }

    /** Records, under the lease's lock, that the action is about to run. */
    void begin() {
      keepUntil(returned);
      startNotice();
    }

    private void startNotice() {
      synchronized (LiveLease.this) {
        if (notice.compareTo(noticeLeft()) > 0) {
          noticeEnd = context.loopClock().nanos() + notice.toNanos();
        }
      }
    }

    @Override
    public void run() {
      // The wait for a thread is not part of the notice.
      startNotice();
      try {
        action.run();
      } finally {
        returned.complete(null);
      }
    }
  }

  @Override
  public KringleFuture<Void> release() {
    if (isReleased.getAndSet(true)) {
      return context.calls().failed(notHeld("was already released"));
    }
    boolean wasValid = isValid();
    end(Phase.RELEASED);
    KringleFuture<LeaseMessage.Applied> confirmed =
        context
            .calls()
            .cleanUp(
                "lease_release",
                (stack, done) -> stack.layer(LeasesLayer.class).client().release(local, done));
    released.complete(null);
    return wasValid
        ? confirmed.onLoop().thenRun(() -> {})
        : context.calls().failed(notHeld("was lost before it was released"));
  }

  private KringleException notHeld(String reason) {
    return new KringleException(KringleException.Kind.NOT_HELD, "the " + this + " " + reason);
  }

  @Override
  public void close() {
    if (!isReleased.get()) {
      var _ = release();
    }
  }

  @Override
  public String toString() {
    return "lease " + Names.abbreviate(name()) + " with token " + token();
  }
}
