package io.kringle.node;

import io.kringle.ArcRecovery;
import io.kringle.GapRecovery;
import io.kringle.Health;
import io.kringle.IdRange;
import io.kringle.KeyLocation;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.LeaveProgress;
import io.kringle.NodeInfo;
import io.kringle.OnStop;
import io.kringle.RecoveryConsent;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.GatewayCallers;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.health.HealthCheck;
import io.kringle.node.metrics.Meters;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Features;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.MemberOnly;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.AdmissionController;
import io.kringle.node.spi.admission.Capacity;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.node.spi.observe.OperationTimers;
import io.kringle.node.tokens.InitialTokenImport;
import io.kringle.node.tokens.LiveTokens;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.Recovery;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements the Java API, {@link Kringle}, for both production and simulated nodes. */
public final class LiveNode implements Kringle {

  private static final AskOptions HOPS =
      new AskOptions(Duration.ofSeconds(1), Duration.ofMillis(500));

  private final Platform platform;
  private final CallQueue calls;
  final Supervisor supervisor;

  private final Meters meters = new Meters();

  private final Duration locateTimeout;
  private final MemberOnly memberOnly;
  private final FeatureRuntimes features;
  private final NodeServices services;
  private final LeaveOperation leaving;

  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** The application's setup, until the first instance of the node has run it. */
  private final AtomicReference<@Nullable Consumer<Kringle>> setup = new AtomicReference<>();

  private volatile Optional<KringleException> startFailure = Optional.empty();
  private volatile Result<OnStop> prepared = Result.ok(OnStop.KEEP_PLACE);

  public LiveNode(NodeConfig config, Platform platform, PayloadTypes payloadTypes) {
    this.platform = platform;
    platform.bind(meters.registry());
    KringleClock time = platform.clock();
    calls =
        new CallQueue(
            config.maxCalls(),
            platform.loop(),
            platform.callbacks(),
            platform,
            time::nanos,
            new OperationTimers(meters.registry(), Features.operations(), time::nanos));
    AdmissionController admission =
        new AdmissionController(
            Capacity.of(config.capacity()), platform.loopClock(), meters.registry());
    locateTimeout = config.requestLimits().timeout();
    memberOnly = new MemberOnly(config.client());
    NodeContext context =
        new NodeContext(
            this,
            calls,
            platform.handlers(),
            admission,
            platform.loopClock(),
            meters.registry(),
            config.layers().features(),
            payloadTypes,
            platform.sideConnections(),
            platform.dataDirectory(),
            config.storage().reserveBytes(),
            memberOnly);
    features =
        new FeatureRuntimes(
            context,
            config.client(),
            List.of(
                new LiveTokens(context, new GatewayCallers(), platform::ringKeys),
                new NodeMover(this, config, context, platform)));
    services = new NodeServices(platform, features);
    leaving = new LeaveOperation(calls, platform, services, this::endLeft);
    supervisor =
        platform.supervisor(calls, this::begun, () -> services.forEach(FeatureRuntime::restarted));
  }

  /** Prepares a new instance of the node, before it joins its ring. */
  private void begun(Mailbox instance) {
    instance.tell(stack -> {
      memberOnly.attach(stack);
      features.attach(stack);
      leaving.restarted();
    });
    runSetup();
    services.startFrontends(this);
    platform.started(this);
  }

  /**
   * Starts the node.
   *
   * @param beforeJoin as for {@link io.kringle.KringleBuilder#beforeJoin}
   */
  public CompletionStage<Kringle> begin(Consumer<Kringle> beforeJoin) {
    setup.set(beforeJoin);
    supervisor.ended().whenComplete((ended, failure) -> release(failure));
    return calls
        .expose(supervisor.start())
        .onLoop()
        .toCompletableFuture()
        .whenComplete((joined, failure) -> {
          if (failure == null) {
            calls.releaseDeferred();
          } else {
            calls.close();
          }
        })
        .handle((joined, failure) ->
            failure == null
                ? InitialTokenImport.start(this, platform.dataDirectory())
                    .<Kringle>thenApply(tried -> this)
                : abortStart(explain(failure)))
        .thenCompose(outcome -> outcome);
  }

  /** Ends a start that nobody waits for, unless the node has already joined its ring. */
  public void cancelStart() {
    supervisor.cancelStart();
  }

  private CompletionStage<Kringle> abortStart(KringleException failure) {
    startFailure = Optional.of(failure);
    return stop()
        .onLoop()
        .handle((ended, ignored) -> {
          throw failure;
        });
  }

  // Justification for the broad catch: any failure of the setup is the reason of a failed start.
  @SuppressWarnings("IllegalCatch")
  private void runSetup() {
    Consumer<Kringle> beforeJoin = setup.getAndSet(null);
    if (beforeJoin != null) {
      try {
        calls.defer(Thread.currentThread(), LiveNode::refuseWait, () -> beforeJoin.accept(this));
      } catch (Throwable thrown) {
        throw ApiFailures.cannotStart("beforeJoin threw " + ApiFailures.reason(thrown), thrown);
      }
    }
  }

  private static void refuseWait() {
    throw new IllegalStateException(
        "cannot wait in beforeJoin, because the node joins its ring only afterwards: make the call"
            + " after startAndWait() has returned (in a SimulatedRing, in the factory of the"
            + " service)");
  }

  /** Returns the queue that holds back the calls of the setup; see {@link CallQueue#defer}. */
  public CallQueue calls() {
    return calls;
  }

  private static KringleException explain(Throwable failure) {
    Throwable cause = ApiFailures.cause(failure);
    return cause instanceof KringleException known ? known : ApiFailures.cannotStart(cause);
  }

  @Override
  public String id() {
    return supervisor.self().id().toString();
  }

  @Override
  public String endpoint() {
    return supervisor.self().endpoint().toString();
  }

  @Override
  public Optional<String> httpEndpoint() {
    return services.httpEndpoint();
  }

  @Override
  public <T> T feature(Class<T> api) {
    return features.api(api);
  }

  @Override
  public KringleClock clock() {
    return platform.clock();
  }

  @Override
  public KringleFuture<NodeInfo> describe() {
    return CallQueue.harmless(
        calls.read(stack -> MembersLayer.of(stack).describe()).onLoop().thenApply(NodeInfos::of));
  }

  @Override
  public KringleFuture<KeyLocation> locate(String key) {
    Arguments.key(key);
    return CallQueue.harmless(
        calls.ask(
            Lane.of("locate"),
            (stack, done) ->
                stack
                    .records()
                    .locate(
                        key,
                        locateTimeout,
                        located -> located.proceed(done, arc -> locate(stack, key, arc, done)))));
  }

  private static void locate(
      ProtocolStack stack, String key, ArcStatus arc, Consumer<Result<KeyLocation>> done) {
    Id id = Id.ofKey(key);
    stack
        .routing()
        .ask(
            id,
            new NodeMessage.CountHops(),
            HOPS,
            hops -> done.accept(Result.ok(location(key, id, arc, hops))));
  }

  private static KeyLocation location(String key, Id id, ArcStatus status, Result<Message> hops) {
    OptionalInt count =
        hops instanceof Result.Ok<Message> ok && ok.value() instanceof NodeMessage.HopCount counted
            ? OptionalInt.of(counted.hops())
            : OptionalInt.empty();
    return new KeyLocation(key, id.toString(), NodeInfos.of(status), count);
  }

  @Override
  public KringleFuture<ArcRecovery> recover(String arc, RecoveryConsent consent) {
    try {
      long number = Long.parseUnsignedLong(arc, 16);
      return calls
          .<Recovery>ask((stack, done) -> stack.recover(number, consent, done))
          .onLoop()
          .thenApply(NodeInfos::of);
    } catch (NumberFormatException noNumber) {
      return calls.failed(
          new KringleException(
              KringleException.Kind.INVALID,
              "an arc number must have 16 hexadecimal digits, was '" + arc + "'"));
    }
  }

  @Override
  public KringleFuture<List<ArcRecovery>> recoverAll(RecoveryConsent consent) {
    return calls
        .<List<Recovery>>ask(
            memberOnly.operation(
                Failure.Kind.INVALID,
                "recover",
                (stack, done) -> MembersLayer.of(stack).recovery.start(consent, done)))
        .onLoop()
        .thenApply(all -> all.stream().map(NodeInfos::of).toList());
  }

  @Override
  public KringleFuture<GapRecovery> recoverGap(IdRange gap, RecoveryConsent consent) {
    Objects.requireNonNull(gap, "the gap is null");
    return calls.ask(
        memberOnly.operation(
            Failure.Kind.INVALID,
            "recover",
            (stack, done) -> MembersLayer.of(stack).lostRanges.recover(stack, gap, consent, done)));
  }

  @Override
  public KringleFuture<Void> dismissLoss() {
    KringleFuture<Boolean> dismissed =
        calls.ask(
            memberOnly.operation(
                Failure.Kind.INVALID,
                "dismiss the loss",
                (stack, done) -> stack.backups().dismissLoss(done)));
    return calls.expose(dismissed.onLoop().thenRun(() -> {}));
  }

  @Override
  public KringleFuture<Void> deleteCollection(String id) {
    Objects.requireNonNull(id, "the id is null");
    KringleFuture<Boolean> deleted =
        calls.ask(
            memberOnly.operation(
                Failure.Kind.INVALID,
                "delete the collection",
                (stack, done) -> stack.suspended().delete(id, done)));
    return calls.expose(deleted.onLoop().thenRun(() -> {}));
  }

  @Override
  public KringleFuture<Health> health() {
    Optional<Health> outage = supervisor.outage().map(HealthCheck::storageFailed);
    if (outage.isPresent()) {
      return calls.expose(CompletableFuture.completedFuture(outage.get()));
    }
    return CallQueue.harmless(
        calls
            .expose(
                platform.health(calls.probe(ProtocolStack::health).onLoop().toCompletableFuture()))
            .onLoop()
            .exceptionally(failure -> HealthCheck.dead(String.valueOf(failure.getMessage()))));
  }

  @Override
  public KringleFuture<String> metrics() {
    platform.bindJvm(meters.registry());
    // The gauges of the application are its code.
    return calls.applyOffLoop(measure(), meters::scrape);
  }

  /** Mirrors the meters in a registry until the node stops. Call it once, during the setup. */
  public void exportMeters(MeterRegistry target) {
    meters.export(target, endpoint());
    meters.keepCurrent(
        this::measure, platform.loopClock(), platform.handlers().inOrder("the export of meters"));
  }

  /** Observes operations and handlers in a registry. Call it once, during the setup. */
  public void observe(ObservationRegistry target) {
    calls
        .tracing()
        .enable(target, fault -> platform.handlers().failed("an observation handler", fault));
  }

  private KringleFuture<MetricsSnapshot> measure() {
    return CallQueue.harmless(
        calls.probe(stack -> {
          MetricsSnapshot metrics = stack.metrics().gauge("api.calls.waiting", calls.waiting());
          services.forEach(feature -> feature.metrics(stack, metrics));
          platform.measure(metrics);
          return metrics;
        }));
  }

  @Override
  public MeterRegistry meters() {
    platform.bindJvm(meters.registry());
    return meters.registry();
  }

  @Override
  public KringleFuture<Void> ended() {
    return CallQueue.harmless(calls.expose(platform.isolate(stopped)));
  }

  @Override
  public KringleFuture<Void> stop() {
    if (leaving.hasLeft()) {
      // The node is about to end, and must first record that it has left.
      return ended();
    }
    finishWork().thenRun(supervisor::stop);
    return calls.expose(
        platform
            .limitStop(stopped)
            .thenCompose(done ->
                prepared instanceof Result.Failed<OnStop> late
                    ? CompletableFuture.failedFuture(ApiFailures.of(late.failure()))
                    : CompletableFuture.completedFuture(null)));
  }

  @Override
  public KringleFuture<Void> leave(boolean forced, Duration within) {
    return calls.validating(() -> {
      CompletableFuture<Void> drained = new CompletableFuture<>();
      return leaving
          .begin(forced, Arguments.timeout(within), drained)
          .onLoop()
          .thenCompose(begun -> drained)
          .onLoop()
          .thenCompose(left -> ended());
    });
  }

  @Override
  public KringleFuture<LeaveProgress> startLeave(boolean forced, Duration within) {
    return calls.validating(
        () -> leaving.begin(forced, Arguments.timeout(within), new CompletableFuture<>()));
  }

  @Override
  public KringleFuture<LeaveProgress> leaveProgress() {
    return leaving.progress();
  }

  @Override
  public KringleFuture<LeaveProgress> cancelLeave() {
    return leaving.cancel();
  }

  private void endLeft() {
    services.stopFrontends().thenRun(supervisor::endLeft);
  }

  @Override
  public void close() {
    if (!stopped.isDone()) {
      calls.checkMayBlock();
      KringleFuture<Void> stopping = stop().onLoop().exceptionally(failure -> null);
      // The stop waits for the handlers, so a handler cannot wait for the stop.
      if (!platform.isInHandler()) {
        stopping.onLoop().toCompletableFuture().join();
      }
    }
  }

  /**
   * Front ends stop after the handlers, since clients that run tasks reply through them. Features
   * close last, since other nodes copy what they store.
   */
  private CompletionStage<Void> finishWork() {
    return services
        .quiesce()
        .thenCompose(quiet -> services.stopFrontends())
        .thenCompose(closed -> supervisor.prepareStop())
        .thenAccept(result -> prepared = prepared.isOk() ? result : prepared)
        .thenCompose(spared -> services.closeFeatures());
  }

  private void release(@Nullable Throwable failure) {
    leaving.interrupted("the node stopped before it had left the ring");
    meters.endExport();
    CompletionStage<Void> quiet = CompletableFuture.completedFuture(null);
    if (failure != null) {
      services.forEach(FeatureRuntime::failed);
      quiet = services.quiesce();
    }
    quiet
        .thenCompose(done -> services.stopFrontends())
        .thenCompose(closed -> platform.release())
        .whenComplete((ended, ignored) -> {
          platform.ended(
              Optional.ofNullable(failure).map(LiveNode::explain).or(() -> startFailure));
          if (failure == null) {
            stopped.complete(null);
          } else {
            stopped.completeExceptionally(failure);
          }
        });
  }
}
