package io.kringle.node.process;

import io.kringle.DurationText;
import io.kringle.Health;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.Registration;
import io.kringle.common.io.Logs;
import io.kringle.node.HandlerFailureLog;
import io.kringle.node.InlineHandlers;
import io.kringle.node.Platform;
import io.kringle.node.Supervisor;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.health.HealthCheck;
import io.kringle.node.metrics.JvmMeters;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.Completer;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.spi.Frontend;
import io.kringle.transport.tcp.SideConnections;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Gives a node its event loop, sockets and files when it runs outside a simulation. */
final class ProcessPlatform implements Platform {
  private static final Logger LOG = Logs.get(ProcessPlatform.class);

  /** The event loop counts as blocked after this time without a response. */
  private static final Duration STUCK = Duration.ofSeconds(1);

  private static final Duration STALL_LOG_INTERVAL = Duration.ofSeconds(10);

  /** The time for closing sockets and files, after all timeouts of a stop. */
  private static final Duration CLOSE_TIME = Duration.ofSeconds(30);

  private final NodeConfig config;
  private final NodeRuntime runtime = new NodeRuntime();
  private final HandlerFailureLog failures = new HandlerFailureLog(System::nanoTime);
  private final Completer callbacks;
  private final Executor threads = HandlerThreads.start();
  private final HandlerPool pool;
  private final KringleClock clock;
  private final ProcessNodeFactory instances;
  private final LifecycleLog lifecycle;
  private final JvmMeters jvm = new JvmMeters();

  /** Creates a platform; {@code application} is the executor for callbacks, if there is one. */
  ProcessPlatform(NodeConfig config, Optional<Executor> application) {
    this.config = config;
    lifecycle = new LifecycleLog(config);
    Handlers onLoop = new InlineHandlers(this::runOnLoop, failures);
    callbacks = new CallbackThreads(application, threads, onLoop, runtime.watch()::callback);
    pool = new HandlerPool(config.handlers().threads(), threads, new LoopAlarm(), onLoop);
    clock = new LoopClock(pool.concurrent("a task scheduled on KringleClock", 1));
    instances = new ProcessNodeFactory(config, runtime);
    runtime.repeatOffLoop(STALL_LOG_INTERVAL, this::logStalledDisk);
  }

  // Justification for catching everything: a failure of the application's code, even an Error, must
  // not end the node.
  @SuppressWarnings("IllegalCatch")
  private void runOnLoop(String handler, Runnable call) {
    try {
      runtime.watch().handler(handler, call);
    } catch (Throwable thrown) {
      failures.report(handler, "", thrown);
    }
  }

  private final class LoopAlarm implements WorkerPool.Delayer {
    @Override
    public void set(Duration delay, Runnable task) {
      if (!runtime.loop().isShuttingDown()) {
        var _ = runtime.loop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      }
    }

    @Override
    public void afterTurn(Runnable task) {
      if (runtime.loop().inEventLoop() && !runtime.loop().isShuttingDown()) {
        runtime.loop().execute(task);
      } else {
        task.run();
      }
    }
  }

  @Override
  public Executor loop() {
    return runtime.loop();
  }

  @Override
  public Completer callbacks() {
    return callbacks;
  }

  @Override
  public Handlers handlers() {
    return pool;
  }

  @Override
  public CompletionStage<Void> quiesce(CompletionStage<Void> work) {
    Duration timeout = config.stopTimeout().dividedBy(2);
    CompletableFuture<Void> idle =
        work.toCompletableFuture()
            .copy()
            .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
    // Leaves the timer thread of the JDK, which the timeouts of the next steps need.
    return isolate(CompletableFuture.allOf(pool.quiesce(timeout).toCompletableFuture(), idle));
  }

  @Override
  public boolean isInHandler() {
    return pool.isInHandler();
  }

  @Override
  public CompletionStage<Void> isolate(CompletableFuture<Void> stage) {
    return stage.isDone() ? stage.copy() : stage.whenCompleteAsync((done, failure) -> {}, threads);
  }

  @Override
  public CompletionStage<Void> limitStop(CompletableFuture<Void> stopped) {
    Duration limit =
        config.stopTimeout().multipliedBy(2).plus(config.departureTimeout()).plus(CLOSE_TIME);
    long begun = System.nanoTime();
    CompletableFuture<Void> limited = stopped.copy();
    StopTimers.poll(
        limited,
        () -> {
          if (runtime.watch().isLoopExiting()) {
            abandonStop(limited, "a callback has called System.exit on its event loop");
          } else if (System.nanoTime() - begun > limit.toNanos()) {
            abandonStop(
                limited, "one of its threads is still blocked after " + DurationText.of(limit));
          }
        });
    return isolate(limited);
  }

  private static void abandonStop(CompletableFuture<Void> stop, String reason) {
    String message = "the node cannot stop gracefully, because " + reason;
    LOG.warn("{}", message);
    stop.completeExceptionally(new KringleException(KringleException.Kind.TIMEOUT, message));
  }

  @Override
  public void bindJvm(MeterRegistry registry) {
    jvm.bind(registry);
  }

  @Override
  public void bind(MeterRegistry registry) {
    Timer syncs = registry.timer("kringle.storage.fsync");
    runtime.setSyncTimer(nanos -> syncs.record(nanos, TimeUnit.NANOSECONDS));
  }

  @Override
  public void measure(MetricsSnapshot metrics) {
    metrics.gauge("handlers.running", pool.running()).gauge("handlers.waiting", pool.waiting());
    metrics.counter("log.dropped.lines", Logs.dropped());
    runtime.watch().measure(metrics);
    instances.measure(metrics);
  }

  @Override
  public CompletionStage<Health> health(CompletionStage<Health> ofTheLayers) {
    CompletionStage<Health> stuck =
        new CompletableFuture<Duration>()
            .completeOnTimeout(STUCK, STUCK.toNanos(), TimeUnit.NANOSECONDS)
            .thenApply(this::explainSilence);
    return ofTheLayers
        .applyToEither(stuck, health -> health)
        .thenApply(health -> {
          HealthReport report = new HealthReport();
          instances.health(report);
          runtime.health(report);
          return HealthCheck.with(health, report);
        });
  }

  /** Names the disk if it is the reason why the node does not respond. */
  private Health explainSilence(Duration silence) {
    Optional<Duration> commit = instances.slowCommits();
    if (commit.filter(time -> time.compareTo(silence) >= 0).isPresent()) {
      return HealthCheck.notLive(HealthCheck.STALLED_DISK);
    }
    return HealthCheck.dead(
        "the node has not responded for %d ms%s"
            .formatted(silence.toMillis(), commit.isPresent() ? ", and its disk is slow" : ""));
  }

  private void logStalledDisk() {
    if (instances.slowCommits().filter(HealthCheck::isStalled).isPresent()) {
      LOG.error(HealthCheck.STALLED_DISK);
    }
  }

  @Override
  public KringleClock loopClock() {
    return new LoopClock(Runnable::run);
  }

  @Override
  public KringleClock clock() {
    return clock;
  }

  @Override
  public Optional<SideConnections> sideConnections() {
    return Optional.of(runtime.sideConnections());
  }

  @Override
  public List<PublicKey> ringKeys() {
    return instances.security().identification().credentials().authorities().stream()
        .map(X509Certificate::getPublicKey)
        .toList();
  }

  @Override
  public Optional<Path> dataDirectory() {
    return config.data();
  }

  @Override
  public Relocation relocation() {
    return new ProcessRelocation(config, instances);
  }

  @Override
  public Supervisor supervisor(CallQueue calls, Consumer<Mailbox> begun, Runnable restarted) {
    return new RestartingSupervisor(config, instances, calls, begun, restarted);
  }

  @Override
  public Map<String, Frontend.Server> startFrontends(Kringle node) {
    Map<String, Frontend.Server> servers = Frontends.start(node, config);
    instances.security().watch(servers.values());
    return servers;
  }

  @Override
  public void checkMayBlock() {
    EventLoopThread.checkMayBlock();
  }

  @Override
  public void started(Kringle node) {
    lifecycle.started(node, instances.security().mode());
  }

  @Override
  public void ended(Optional<KringleException> failure) {
    lifecycle.ended(failure);
    // The JVM may exit next, and its hook may have flushed already.
    Logs.flush();
  }

  @Override
  public CompletionStage<Void> release() {
    pool.interrupt();
    jvm.close();
    return runtime.stop().thenCompose(stopped -> instances.close());
  }

  /** The system clock. Tasks run as handlers, one after the other. */
  private final class LoopClock implements KringleClock {
    private final Executor tasks;

    LoopClock(Executor tasks) {
      this.tasks = tasks;
    }

    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public Instant now() {
      return runtime.timeOfDay().instant();
    }

    @Override
    public void sleep(Duration duration) {
      ProcessPlatform.this.sleep(duration);
    }

    @Override
    public Registration after(Duration delay, Runnable task) {
      long nanos = Arguments.delay(delay).toNanos();
      Objects.requireNonNull(task, "the task is null");
      try {
        Future<?> scheduled =
            runtime.loop().schedule(() -> tasks.execute(task), nanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
      } catch (RejectedExecutionException stopped) {
        return () -> {};
      }
    }
  }
}
