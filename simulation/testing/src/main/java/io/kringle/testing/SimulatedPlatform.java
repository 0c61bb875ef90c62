package io.kringle.testing;

import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.Registration;
import io.kringle.node.HandlerFailureLog;
import io.kringle.node.InlineHandlers;
import io.kringle.node.Platform;
import io.kringle.node.Supervisor;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.spi.Frontend;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs a node in a simulation. It has one thread, so tasks may run immediately. */
final class SimulatedPlatform implements Platform {
  private final SimulatedInstance instance;
  private final HandlerFailureLog failures;

  SimulatedPlatform(SimulatedInstance instance) {
    this.instance = instance;
    failures = new HandlerFailureLog(() -> instance.world().now());
  }

  @Override
  public Executor loop() {
    return Runnable::run;
  }

  @Override
  public Executor callbacks() {
    return Runnable::run;
  }

  /** An exception in a handler propagates out of the simulation to the test. */
  @Override
  public Handlers handlers() {
    return new InlineHandlers((handler, call) -> call.run(), failures);
  }

  @Override
  public CompletionStage<Void> quiesce(CompletionStage<Void> work) {
    CompletableFuture<Void> over = work.toCompletableFuture().copy();
    instance.world().after(instance.config().stopTimeout().dividedBy(2), () -> over.complete(null));
    return over;
  }

  @Override
  public void bind(MeterRegistry registry) {
    // The process is the simulation's, not the node's.
  }

  @Override
  public void measure(MetricsSnapshot metrics) {
    // There are no threads.
  }

  @Override
  public CompletionStage<Health> health(CompletionStage<Health> ofTheLayers) {
    return ofTheLayers;
  }

  @Override
  public KringleClock loopClock() {
    return clock();
  }

  @Override
  public KringleClock clock() {
    return new KringleClock() {
      @Override
      public long nanos() {
        return instance.world().now();
      }

      @Override
      public Registration after(Duration delay, Runnable task) {
        return instance.world().after(delay, task)::cancel;
      }
    };
  }

  @Override
  public Supervisor supervisor(CallQueue calls, Consumer<Mailbox> begun, Runnable restarted) {
    return new SimulatedSupervisor(instance, calls, begun);
  }

  @Override
  public Map<String, Frontend.Server> startFrontends(Kringle node) {
    return Map.of();
  }

  /** Always fails, because a simulation does not advance while its caller blocks. */
  @Override
  public void checkMayBlock() {
    throw new IllegalStateException(
        "cannot block on a simulated node: use thenCompose, or SimulatedRing.get in the test");
  }

  @Override
  public CompletionStage<Void> release() {
    return CompletableFuture.completedFuture(null);
  }
}
