package io.kringle.testing;

import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.Registration;
import io.kringle.node.Platform;
import io.kringle.node.Supervisor;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.Mailbox;
import io.kringle.spi.Frontend;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Runs a node in a simulation. One thread runs at a time, so tasks may run immediately. */
final class SimulatedPlatform implements Platform {
  private final SimulatedInstance instance;
  private final Lockstep lockstep;
  private final SimulatedHandlers handlers;
  private final KringleClock clock;

  SimulatedPlatform(SimulatedInstance instance, Lockstep lockstep, SimulatedHandlers handlers) {
    this.instance = instance;
    this.lockstep = lockstep;
    this.handlers = handlers;
    clock = new VirtualClock(handlers.clockTasks());
  }

  @Override
  public Executor loop() {
    return Runnable::run;
  }

  @Override
  public Completer callbacks() {
    return handlers.callbacks();
  }

  @Override
  public boolean isInHandler() {
    return handlers.isInHandler();
  }

  @Override
  public Handlers handlers() {
    return handlers;
  }

  @Override
  public CompletionStage<Void> quiesce(CompletionStage<Void> work) {
    return handlers.quiesce(work);
  }

  @Override
  public CompletionStage<Health> health(CompletionStage<Health> ofTheLayers) {
    return ofTheLayers;
  }

  @Override
  public Relocation relocation() {
    return new SimulatedRelocation(instance.directory());
  }

  @Override
  public KringleClock loopClock() {
    return new VirtualClock(Runnable::run);
  }

  @Override
  public KringleClock clock() {
    return clock;
  }

  @Override
  public Supervisor supervisor(CallQueue calls, Consumer<Mailbox> begun, Runnable restarted) {
    return new SimulatedSupervisor(instance, handlers, calls, begun, restarted);
  }

  @Override
  public Map<String, Frontend.Server> startFrontends(Kringle node) {
    return Map.of();
  }

  @Override
  public void checkMayBlock() {
    lockstep.checkMayBlock();
  }

  @Override
  public long waitInVirtualTime(CompletableFuture<?> future, long timeoutNanos)
      throws InterruptedException {
    return lockstep.waitInVirtualTime(future, timeoutNanos);
  }

  @Override
  public CompletionStage<Void> release() {
    return CompletableFuture.completedFuture(null);
  }

  private final class VirtualClock implements KringleClock {
    private final Executor tasks;

    VirtualClock(Executor tasks) {
      this.tasks = tasks;
    }

    @Override
    public long nanos() {
      return instance.world().now();
    }

    @Override
    public Instant now() {
      return Instant.ofEpochMilli(instance.world().wallClock());
    }

    @Override
    public void sleep(Duration duration) {
      lockstep.sleep(duration);
    }

    @Override
    public Registration after(Duration delay, Runnable task) {
      Objects.requireNonNull(task, "the task is null");
      return instance.process().after(Arguments.delay(delay), () -> tasks.execute(task))::cancel;
    }
  }
}
