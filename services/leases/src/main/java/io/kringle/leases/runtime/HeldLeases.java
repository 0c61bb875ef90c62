package io.kringle.leases.runtime;

import io.kringle.Registration;
import io.kringle.common.Result;
import io.kringle.leases.protocol.LeaseClient;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Carries the leases that a node holds across its restarts, and ends them when it stops.
 * Thread-safe.
 *
 * <p>Invariant: a stopping node releases a lease only if its holder's notices have passed and its
 * holder's actions have returned. Any other lease expires, which is later than every notice.
 */
final class HeldLeases {

  /** The time that notices get in addition to the wait for running handlers. */
  private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(3);

  /** The timeout for the actions that run when a lease is lost. */
  private static final Duration ACTION_TIMEOUT = Duration.ofSeconds(2);

  /** The timeout for passing the releases to a node that may be restarting. */
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(1);

  private final NodeContext context;

  /** In the order in which they were granted, which keeps simulations reproducible. */
  private final Set<LiveLease> held = Collections.synchronizedSet(new LinkedHashSet<>());

  private final AtomicBoolean isEnding = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean hasHeld;
  private volatile boolean isStopping;

  /** The leases of the previous instance of the node. Event loop only. */
  private List<LiveLease> orphans = List.of();

  /** The client of the latest instance of the node. Event loop only. */
  private Optional<LeaseClient> client = Optional.empty();

  HeldLeases(NodeContext context) {
    this.context = context;
  }

  /** Wraps a lease in the step in which it is granted; {@code actions} runs its callbacks. */
  LiveLease hold(ProtocolStack stack, LocalLease local, Executor actions) {
    LiveLease lease = new LiveLease(context, actions, stack, local, held::remove);
    local.heldBy(lease);
    hasHeld = true;
    held.add(lease);
    if (isStopping) {
      lease.giveNotice();
    }
    return lease;
  }

  void attach(ProtocolStack stack) {
    LeaseClient next = clientOf(stack);
    client.ifPresent(next::cleanUpAfter);
    client = Optional.of(next);
    orphans = snapshot();
    stack
        .ring()
        .listen(
            new RingListener() {
              // Runs before a ring that this node has founded can grant anything.
              @Override
              public void joined() {
                orphans.forEach(lease -> lease.loseUnlessIn(stack.ringId()));
              }
            });
  }

  /** Moves the leases to a restarted instance, in one of its steps. */
  void resume(ProtocolStack stack) {
    orphans.forEach(lease -> lease.resume(stack));
    orphans = List.of();
  }

  void loseAll() {
    snapshot().forEach(LiveLease::lost);
  }

  /** Starts all notices, and completes when each has passed or its lease is released. */
  CompletableFuture<Void> giveNotice() {
    isStopping = true;
    List<LiveLease> leases = snapshot();
    leases.forEach(LiveLease::giveNotice);
    return offLoop(all(leases, LiveLease::noticePassed));
  }

  /** Takes all leases from their holders, and releases those that may pass on. */
  CompletionStage<Void> end() {
    if (!hasHeld) {
      return CompletableFuture.completedFuture(null);
    }
    if (!isEnding.getAndSet(true)) {
      var _ =
          within(NOTICE_TIMEOUT, giveNotice())
              .thenCompose(passed -> takeAway(snapshot()))
              .whenComplete((released, failure) -> ended.complete(null));
    }
    return ended;
  }

  private CompletionStage<Void> takeAway(List<LiveLease> leases) {
    leases.forEach(LiveLease::lost);
    return within(ACTION_TIMEOUT, all(leases, LiveLease::actionsReturned))
        .thenCompose(returned -> within(STEP_TIMEOUT, release(leases)));
  }

  /** Completes when the node has taken these releases, and so all earlier ones by the holders. */
  private CompletableFuture<Void> release(List<LiveLease> leases) {
    CompletableFuture<Void> taken = new CompletableFuture<>();
    var _ =
        context
            .calls()
            .cleanUp((stack, done) -> {
              clientOf(stack)
                  .releaseAll(
                      leases.stream().filter(LiveLease::mayPassOn).map(LiveLease::local).toList());
              done.accept(Result.ok(true));
              taken.complete(null);
            })
            .whenComplete((none, failure) -> taken.complete(null));
    return taken;
  }

  private CompletableFuture<Void> within(Duration timeout, CompletableFuture<Void> work) {
    CompletableFuture<Void> over = work.copy();
    Registration timer =
        over.isDone() ? () -> {} : context.loopClock().after(timeout, () -> over.complete(null));
    return offLoop(over.thenRun(timer::close));
  }

  /** The rest of the stop may block, so it continues neither on the loop nor in a holder's call. */
  private CompletableFuture<Void> offLoop(CompletableFuture<Void> work) {
    return work.isDone()
        ? work
        : work.thenRunAsync(() -> {}, rest -> context.handlers().run("the stop of the node", rest));
  }

  private static CompletableFuture<Void> all(
      List<LiveLease> leases, Function<LiveLease, CompletableFuture<?>> stage) {
    return CompletableFuture.allOf(leases.stream().map(stage).toArray(CompletableFuture<?>[]::new));
  }

  private List<LiveLease> snapshot() {
    return List.of(held.toArray(new LiveLease[0]));
  }

  private static LeaseClient clientOf(ProtocolStack stack) {
    return stack.layer(LeasesLayer.class).client();
  }
}
