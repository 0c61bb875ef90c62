package io.kringle.sim.fleet;

import io.kringle.KringleException;
import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.node.operations.OperationFailure;
import io.kringle.node.spi.ApiFailures;
import io.kringle.sim.RunContext;
import io.kringle.sim.SeededRandom;
import io.kringle.sim.workload.RunConfig;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The state that the workloads, faults and simulated operator of one simulation run share.
 *
 * <p>The methods that block let virtual time pass. They must not be called in an event of the
 * simulation, and throw {@link Abort} once the run has failed.
 */
public final class RingContext extends RunContext {
  /** Longer than any delay in the default settings, the longest of which is {@code keep-place}. */
  public static final Duration OPERATOR_TIMEOUT = Duration.ofMinutes(8);

  /** The time in which a ring must recover from random faults, under {@link RandomSettings}. */
  public static final Duration MAX_HEALING = Duration.ofMinutes(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(1);

  /** Longer than failure detection takes. */
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(10);

  private final RunConfig config;
  private final boolean hasOperator;
  private final boolean isLight;
  private final Fleet fleet = new Fleet(this);
  private final OpenCalls calls = new OpenCalls(this);
  private final RepairChecker repairs = new RepairChecker();
  private final PermittedLosses losses = new PermittedLosses();
  private final SeededRandom faultRandom;
  private long faultEndNanos;
  private boolean haveFaultsEnded;
  private boolean isNetworkUnreliable;
  private boolean areClocksRight = true;

  /** Ends a run that has failed, or has waited for too long. */
  public static final class Abort extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message is the violation. */
    public Abort(String reason) {
      super(reason);
    }
  }

  /** Creates the context of a run; see {@link #hasOperator} and {@link #isLight}. */
  public static RingContext of(RunConfig config, boolean hasOperator, boolean isLight) {
    return new RingContext(config.newContext(), config, hasOperator, isLight);
  }

  /** Creates the context of a run without random faults, on a network of the caller's choice. */
  public static RingContext on(Simulation simulation) {
    RunConfig config = RunConfig.of(simulation.seed(), Set.of());
    return new RingContext(
        config.newContext(new KryoCodec(Schemas.all()), simulation), config, false, true);
  }

  private RingContext(RunContext run, RunConfig config, boolean hasOperator, boolean isLight) {
    super(run.simulation(), run.codec(), run.filter());
    this.config = config;
    this.hasOperator = hasOperator;
    this.isLight = isLight;
    faultRandom = new SeededRandom(random().word());
  }

  /**
   * Separate from {@link #random}, so that a seed keeps its faults if a protocol's timing changes.
   */
  @Override
  public SeededRandom faultRandom() {
    return faultRandom;
  }

  public RunConfig config() {
    return config;
  }

  public Fleet fleet() {
    return fleet;
  }

  /** Returns a checker of the replicas of all running members. */
  public ReplicaChecker replicas() {
    return new ReplicaChecker(fleet, simulation().network());
  }

  public RepairChecker repairs() {
    return repairs;
  }

  public PermittedLosses losses() {
    return losses;
  }

  /** Returns whether an operator carries out procedures, instead of random faults of all kinds. */
  public boolean hasOperator() {
    return hasOperator;
  }

  /** Returns whether many drivers share the ring, so that each must do little. */
  public boolean isLight() {
    return isLight;
  }

  /** Returns whether neither faults nor procedures disturb the ring. */
  public boolean isUndisturbed() {
    return !hasOperator && config.faults().isEmpty() && faultEndNanos == 0;
  }

  /** Returns whether the clients of this run host services and entities. */
  public boolean doClientsHost() {
    return (hasOperator || config.clientNodes() > 0) && placement() != 0;
  }

  /**
   * Returns whether a process hosts services and entities. By the seed, a run with clients has them
   * on the members, on the clients, or on the clients and every second member.
   */
  public boolean hosts(Application node) {
    return node.isClient()
        ? doClientsHost()
        : !doClientsHost() || (placement() == 2 && fleet.all().indexOf(node.machine()) % 2 == 0);
  }

  /** Every third seed has clients, so that remainder says nothing more. */
  private int placement() {
    return Math.floorMod(config.seed() / 3, 3);
  }

  /** Returns whether two processes run, and the network connects them. */
  public boolean areConnected(Application one, Application other) {
    return one.isRunning()
        && other.isRunning()
        && simulation().network().passes(one.machine().self().id(), other.machine().self().id());
  }

  /** Returns when the latest crash, pause, slow disk or cut of a node has ended, or will end. */
  public long faultEndNanos() {
    return faultEndNanos;
  }

  /** Records the start of a fault, or of a period of faults. */
  public void faultBegins(Duration lasts) {
    faultEndNanos = now() + lasts.toNanos();
  }

  /** Returns whether the last fault and the last procedure of the run are over. */
  public boolean haveFaultsEnded() {
    return haveFaultsEnded;
  }

  /** Records that no further fault or procedure follows. */
  public void faultsEnd() {
    haveFaultsEnded = true;
  }

  /** Returns whether the network loses or reorders messages even without a fault of a node. */
  public boolean isNetworkUnreliable() {
    return isNetworkUnreliable;
  }

  /** Records that the network may lose or reorder messages from now on. */
  public void networkBecomesUnreliable() {
    isNetworkUnreliable = true;
  }

  /** Returns whether no node's time of day was ever set. */
  public boolean areClocksRight() {
    return areClocksRight;
  }

  /** Records that the time of day of some nodes is about to be set. */
  public void clocksAreSet() {
    areClocksRight = false;
  }

  /** Returns a random one of the {@link Fleet#callers}, if there is one. */
  public Optional<Application> anyCaller() {
    return fleet.anyCaller();
  }

  /** Passes on the result of an operation, and ignores a failure that the API documents. */
  public <T> void onSuccess(CompletionStage<T> operation, Consumer<T> next) {
    onOutcome(operation, next, failure -> {});
  }

  /**
   * Passes on the outcome of an operation. Any other exception, which a future would swallow, fails
   * the run.
   */
  public <T> void onOutcome(
      CompletionStage<T> operation, Consumer<T> next, Consumer<KringleException> failed) {
    var _ = handle(operation, next, failed);
  }

  /** Like {@link #onSuccess}, and fails the run unless the call completes or its process ends. */
  public <T> void follow(Application node, String what, CompletionStage<T> call, Consumer<T> next) {
    follow(node, what, call, next, failure -> {});
  }

  /** Like {@link #onOutcome}, and fails the run unless the call completes or its process ends. */
  public <T> void follow(
      Application node,
      String what,
      CompletionStage<T> call,
      Consumer<T> next,
      Consumer<KringleException> failed) {
    calls.add(node, what, handle(call, next, failed));
  }

  private <T> CompletableFuture<?> handle(
      CompletionStage<T> operation, Consumer<T> next, Consumer<KringleException> failed) {
    return operation
        .handle((value, thrown) -> {
          if (thrown == null) {
            next.accept(value);
          } else if (ApiFailures.cause(thrown) instanceof KringleException known) {
            failed.accept(known);
          } else {
            fail("an operation failed with " + ApiFailures.cause(thrown));
          }
          return true;
        })
        .exceptionally(thrown -> {
          fail("a callback threw " + ApiFailures.cause(thrown));
          return false;
        })
        .toCompletableFuture();
  }

  /** Describes the oldest call that is {@linkplain #follow followed} and has not completed. */
  public Optional<String> openCall() {
    return calls.check();
  }

  /** Runs steps that block, and returns why they have ended the run, if they have. */
  public Optional<String> attempt(Runnable steps) {
    try {
      steps.run();
      return Optional.empty();
    } catch (Abort | OperationFailure abort) {
      return Optional.ofNullable(abort.getMessage());
    }
  }

  /** Blocks for a time. */
  public void sleep(Duration time) {
    runUntil(() -> false, time);
  }

  /** Blocks until a cheap condition holds or the limit has passed, and returns whether it holds. */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    boolean holds =
        simulation().runUntil(() -> violation().isPresent() || condition.getAsBoolean(), limit);
    if (violation().isPresent()) {
      throw new Abort(violation().get());
    }
    return holds;
  }

  /** Blocks until nothing is pending, and ends the run if that takes longer than the limit. */
  public void await(Duration limit, Supplier<Optional<String>> pending) {
    await(limit, POLL_INTERVAL, pending);
  }

  /** Like {@link #await(Duration, Supplier)}, for as long as the ring may take to recover. */
  public void await(Supplier<Optional<String>> pending) {
    await(recoveryTimeout(), pending);
  }

  private Duration recoveryTimeout() {
    return hasOperator ? OPERATOR_TIMEOUT : MAX_HEALING;
  }

  private void await(Duration limit, Duration interval, Supplier<Optional<String>> pending) {
    long end = now() + limit.toNanos();
    for (Optional<String> still = pending.get(); still.isPresent(); still = pending.get()) {
      if (now() >= end) {
        throw new Abort(
            "the simulated ring still failed a check after %d s of waiting for it to recover: %s"
                .formatted(limit.toSeconds(), still.get()));
      }
      sleep(interval);
    }
  }

  /**
   * Blocks until a step reports nothing pending. The step starts its requests on the given node,
   * and is repeated every second on a random one.
   */
  public void complete(Function<Application, Optional<String>> step) {
    await(
        recoveryTimeout(),
        REQUEST_INTERVAL,
        () -> random().any(fleet.joined()).map(step).orElse(Optional.of("no node runs")));
  }

  /** Blocks until a call has ended. The result is empty if the call fails or its process ends. */
  public <T> Optional<T> ask(Application node, CompletionStage<T> call) {
    List<T> result = new ArrayList<>();
    CompletableFuture<?> end =
        handle(
            call,
            result::add,
            failure -> log("a call on " + node + " has failed: " + failure.getMessage()));
    if (!runUntil(() -> end.isDone() || !node.isRunning(), recoveryTimeout())) {
      throw new Abort("a call on " + node + " does not complete");
    }
    return result.stream().findFirst();
  }

  /** Blocks until a call, which is repeated on random nodes, has succeeded. */
  public void insist(String what, Function<Application, CompletionStage<?>> call) {
    complete(node ->
        ask(node, call.apply(node).thenApply(any -> true)).isPresent()
            ? Optional.empty()
            : Optional.of(what + " fails"));
  }

  /**
   * Blocks until all nodes have agreed on one ring for a while. A brief agreement may only mean
   * that a failure is not detected yet.
   */
  public void awaitStableRing() {
    long[] since = {now()};
    await(() -> {
      Optional<String> torn = fleet.disagreement();
      since[0] = torn.isPresent() ? now() : since[0];
      return now() - since[0] < STABLE_PERIOD.toNanos()
          ? torn.or(() -> Optional.of("the ring is not stable"))
          : Optional.empty();
    });
  }
}
