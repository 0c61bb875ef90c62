package io.kringle.leases.runtime;

import io.kringle.DetachedLease;
import io.kringle.DurationText;
import io.kringle.KringleFuture;
import io.kringle.KringleLeases;
import io.kringle.KringlePool;
import io.kringle.KringleSingletons;
import io.kringle.Lease;
import io.kringle.LeaseStatus;
import io.kringle.Names;
import io.kringle.common.Failure;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.leases.KeyedAcquisitions;
import io.kringle.leases.messages.LeaseFields;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.leases.messages.LeaseMessage.Kind;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.protocol.LeaseSpec;
import io.kringle.leases.protocol.LeasesLayer;
import io.kringle.leases.protocol.LocalLease;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.observe.ApiOperation;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Implements {@link KringleLeases}, and carries this node's leases across its restarts. */
final class LiveLeases implements KringleLeases, KeyedAcquisitions, FeatureRuntime {

  private static final String HANDLER = "a callback for the loss of a lease";

  private final NodeContext context;
  private final CallQueue calls;
  private final LiveSingletons singletons;
  private final HeldLeases held;

  LiveLeases(NodeContext context) {
    this.context = context;
    calls = context.calls();
    held = new HeldLeases(context);
    singletons = new LiveSingletons(context, this);
  }

  @Override
  public Map<Class<?>, Object> apis() {
    return Map.of(
        KringleLeases.class,
        this,
        KringleSingletons.class,
        singletons,
        KeyedAcquisitions.class,
        this);
  }

  @Override
  public KringleFuture<Lease> acquire(String name, Duration ttl, Duration wait) {
    return acquire(name, false, ttl, wait);
  }

  KringleFuture<Lease> acquire(String name, boolean isPool, Duration ttl, Duration wait) {
    return calls.validating(() -> {
      LeaseSpec spec = new LeaseSpec(name, isPool, ttl, wait, Optional.empty());
      return acquireAs(spec, this::hold, lease -> orTimeout(spec, lease));
    });
  }

  @Override
  public KringleFuture<Optional<Lease>> tryAcquire(String name, Duration ttl) {
    return tryAcquire(name, false, ttl);
  }

  KringleFuture<Optional<Lease>> tryAcquire(String name, boolean isPool, Duration ttl) {
    return calls.validating(() ->
        acquireAs(
            new LeaseSpec(name, isPool, ttl, Duration.ZERO, Optional.empty()),
            this::hold,
            Result::ok));
  }

  @Override
  public KringleFuture<DetachedLease> acquireDetached(
      String name, String holder, Duration ttl, Duration wait) {
    return acquireDetached(name, false, holder, ttl, wait);
  }

  KringleFuture<DetachedLease> acquireDetached(
      String name, boolean isPool, String holder, Duration ttl, Duration wait) {
    return acquireDetached(name, isPool, holder, ttl, wait, Optional.empty());
  }

  @Override
  public KringleFuture<DetachedLease> acquire(
      String name, boolean isPool, String holder, Duration ttl, Duration wait, RequestKey key) {
    return acquireDetached(name, isPool, holder, ttl, wait, Optional.of(key));
  }

  private KringleFuture<DetachedLease> acquireDetached(
      String name,
      boolean isPool,
      String holder,
      Duration ttl,
      Duration wait,
      Optional<RequestKey> key) {
    return calls.validating(() -> {
      LeaseSpec spec = new LeaseSpec(name, isPool, ttl, wait, Optional.of(holder)).withKey(key);
      return acquireAs(
          spec,
          (stack, local) ->
              new DetachedLease(
                  name,
                  local.granted().resource(),
                  local.granted().token(),
                  LeaseSpec.validity(ttl),
                  ringOf(stack)),
          lease -> orTimeout(spec, lease));
    });
  }

  /** Acquires a lease. If the caller leaves, the lease is released in any state. */
  private <L, T> KringleFuture<T> acquireAs(
      LeaseSpec spec,
      BiFunction<ProtocolStack, LocalLease, L> toLease,
      Function<Optional<L>, Result<T>> toResult) {
    AtomicBoolean hasLeft = new AtomicBoolean();
    AtomicReference<Consumer<ProtocolStack>> undo =
        new AtomicReference<>(stack -> hasLeft.set(true));
    long begun = calls.nanos();
    ApiOperation operation = ApiOperation.of("lease_acquire", "", spec.name());
    Supplier<KringleFuture<T>> acquisition =
        () ->
            calls.ask(
                Lane.of("lease_acquire"),
                (stack, done) -> {
                  if (hasLeft.get()) {
                    done.accept(Result.failed(CallWindows.CANCELLED));
                    return;
                  }
                  LocalLease local =
                      layer(stack)
                          .client()
                          .acquire(
                              spec,
                              result -> {
                                Result<Optional<L>> lease =
                                    result.map(
                                        found -> found.map(each -> toLease.apply(stack, each)));
                                if (lease.fold(found -> found.orElse(null), failure -> null)
                                    instanceof Lease granted) {
                                  undo.set(current -> granted.close());
                                }
                                // A lease that stays taken is no failure of the ring.
                                calls.timers().record(operation, result, calls.nanos() - begun);
                                done.accept(lease.then(toResult));
                              });
                  // From then on, the call waits for the holder, and not for the ring.
                  local.whenQueued(() -> CallWindows.leave(done));
                  undo.set(current -> layer(current).client().release(local, ignored -> {}));
                });
    Runnable giveUp =
        () ->
            context.inStep(
                stack -> Objects.requireNonNull(undo.getAndSet(again -> {})).accept(stack));
    // A grant that races with a cancellation is released before anyone has used it.
    return calls.own(
        CallQueue.harmless(calls.tracing().observe(operation, acquisition)),
        unwanted -> giveUp.run(),
        giveUp);
  }

  private Lease hold(ProtocolStack stack, LocalLease local) {
    return held.hold(stack, local, action -> context.handlers().run(HANDLER, action));
  }

  HeldLeases held() {
    return held;
  }

  private static <L> Result<L> orTimeout(LeaseSpec spec, Optional<L> lease) {
    String form =
        spec.isPool()
            ? "no resource of the pool %s became free within %s"
            : "the lease %s did not become free within %s";
    return lease
        .map(Result::ok)
        .orElseGet(() ->
            Result.failed(
                Failure.Kind.TIMEOUT,
                form.formatted(Names.abbreviate(spec.name()), DurationText.of(spec.maxWait()))));
  }

  @Override
  public KringleFuture<DetachedLease> renew(String name, long token) {
    return renewIn(Optional.empty(), name, token);
  }

  @Override
  public KringleFuture<DetachedLease> renew(String name, long token, String ring) {
    return renewIn(Optional.of(ring), name, token);
  }

  private KringleFuture<DetachedLease> renewIn(Optional<String> ring, String name, long token) {
    return askIn(
        "lease_renew",
        ring,
        name,
        (stack, done) ->
            layer(stack)
                .call(
                    name,
                    new LeaseMessage.RenewDetached(name, token),
                    result -> done.accept(result.map(got -> renewed(stack, name, token, got)))));
  }

  private static DetachedLease renewed(
      ProtocolStack stack, String name, long token, LeaseMessage.Queued renewal) {
    return new DetachedLease(
        name,
        renewal.resource().orElse(name),
        token,
        LeaseSpec.validity(Duration.ofMillis(renewal.ttlMillis())),
        ringOf(stack));
  }

  private static String ringOf(ProtocolStack stack) {
    return stack.ringId().map(Object::toString).orElse("");
  }

  @Override
  public KringleFuture<Void> release(String name, long token) {
    return releaseIn(Optional.empty(), name, token);
  }

  @Override
  public KringleFuture<Void> release(String name, long token, String ring) {
    return releaseIn(Optional.of(ring), name, token);
  }

  private KringleFuture<Void> releaseIn(Optional<String> ring, String name, long token) {
    return this.<LeaseMessage.Applied>askIn(
            "lease_release", ring, name, (stack, done) -> layer(stack).release(name, token, done))
        .onLoop()
        .thenRun(() -> {});
  }

  @Override
  public KringleFuture<Void> revoke(String name, long token) {
    return call(name, () -> new LeaseMessage.Revoke(name, token)).onLoop().thenRun(() -> {});
  }

  /** Sends a request to the shard of a name, unless the name or the request is invalid. */
  <R extends Message> KringleFuture<R> call(String name, Supplier<LeaderRequest<R>> request) {
    return calls.validating(() -> {
      LeaseFields.name("name", name);
      LeaderRequest<R> valid = request.get();
      return calls.ask("lease_manage", (stack, done) -> layer(stack).call(name, valid, done));
    });
  }

  /** Validates a name, and runs an operation in a step of the node if it is in the given ring. */
  private <T> KringleFuture<T> askIn(
      String timer,
      Optional<String> ring,
      String name,
      BiConsumer<ProtocolStack, Consumer<Result<T>>> operation) {
    return calls.validating(() -> {
      LeaseFields.name("name", name);
      return calls.urgent(
          timer,
          (stack, done) -> {
            if (ring.isEmpty() || ring.get().equals(ringOf(stack))) {
              operation.accept(stack, done);
            } else if (stack.ringId().isEmpty()) {
              done.accept(
                  Result.failed(Failure.Kind.UNAVAILABLE, "this node is not in a ring yet"));
            } else {
              done.accept(
                  Result.failed(
                      Failure.Kind.NOT_HELD,
                      "the lease was granted by another ring than that of this node"));
            }
          });
    });
  }

  @Override
  public KringleFuture<Optional<LeaseStatus>> status(String name) {
    return CallQueue.harmless(
        call(name, () -> new LeaseMessage.ListNames(Kind.LEASE, name, "", 1))
            .onLoop()
            .thenApply(page ->
                page.rows().stream()
                    .filter(row -> row.name().equals(name))
                    .findFirst()
                    .flatMap(row -> statusOf(name, row))));
  }

  @Override
  public KringleFuture<List<LeaseStatus>> list(String prefix, String after, int limit) {
    return names(Kind.LEASE, prefix, after, limit)
        .onLoop()
        .thenApply(
            rows -> rows.stream().flatMap(row -> statusOf(row.name(), row).stream()).toList());
  }

  @Override
  public KringleFuture<List<String>> pools(String prefix, String after, int limit) {
    return names(Kind.POOL, prefix, after, limit)
        .onLoop()
        .thenApply(rows -> rows.stream().map(Listed::name).toList());
  }

  KringleFuture<List<Listed>> names(Kind kind, String prefix, String after, int limit) {
    return CallQueue.harmless(
        calls.validating(() -> {
          LeaseMessage.ListNames query = new LeaseMessage.ListNames(kind, prefix, after, limit);
          return calls.ask("lease_manage", (stack, done) -> layer(stack).list(query, done));
        }));
  }

  static Optional<LeaseStatus> statusOf(String name, Listed row) {
    return row.lease()
        .map(lease ->
            new LeaseStatus(
                name,
                row.name(),
                lease.holder(),
                lease.node().toString(),
                lease.client().map(VerifiedClient::toApi),
                lease.token(),
                Duration.ofMillis(lease.ageMillis()),
                Duration.ofMillis(lease.ttlMillis()),
                lease.isRevoked(),
                lease.waiters()));
  }

  @Override
  public KringlePool pool(String name) {
    return new LivePool(this, LeaseFields.name("pool", name));
  }

  @Override
  public void attach(ProtocolStack stack) {
    held.attach(stack);
  }

  @Override
  public void failed() {
    held.loseAll();
  }

  @Override
  public void restarted() {
    context.inStep(held::resume);
    singletons.restarted();
  }

  @Override
  public void metrics(ProtocolStack stack, MetricsSnapshot metrics) {
    singletons.metrics(metrics);
  }

  /** Ends the waits, which could keep handlers from finishing, and tells the holders to stop. */
  @Override
  public CompletionStage<Void> drain() {
    context.inStep(stack -> layer(stack).client().drain());
    return CompletableFuture.allOf(singletons.drain(), held.giveNotice());
  }

  @Override
  public CompletionStage<Void> reclaim() {
    return held.end();
  }

  private static LeasesLayer layer(ProtocolStack stack) {
    return stack.layer(LeasesLayer.class);
  }
}
