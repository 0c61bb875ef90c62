package io.kringle.node.process;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.kringle.Finding;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.HealthReport;
import io.kringle.ring.TimeOfDay;
import io.kringle.transport.tcp.SideConnections;
import io.kringle.transport.tcp.TcpTransport;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/**
 * The threads of one node in this process: an event loop with one thread, and an actor system. The
 * actor of the node runs on the event loop.
 */
final class NodeRuntime {
  private static final AtomicInteger NUMBERS = new AtomicInteger();

  private final String name = "kringle-" + NUMBERS.incrementAndGet();
  private final AtomicInteger actors = new AtomicInteger();
  private final EventLoopGroup group;
  private final ActorSystem<Void> system;
  private final EventLoopWatchdog watch = EventLoopWatchdog.ofProcess();
  private final TimeOfDay timeOfDay = new TimeOfDay(System::currentTimeMillis, System::nanoTime);
  private final SideConnections sideConnections = new SideConnections();

  /** Runs the watchdog outside the loop. */
  private final ScheduledExecutorService watcher =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("kringle-watch", true));

  private volatile LongConsumer syncTimer = nanos -> {};

  NodeRuntime() {
    group = TcpTransport.eventLoops(1, EventLoopThread.factory(name));
    LoopExecutor.offer(name, group.next());
    Config config =
        ConfigFactory.parseResources(NodeRuntime.class.getClassLoader(), "kringle-akka.conf")
            .withValue("kringle-loop.loop", ConfigValueFactory.fromAnyRef(name))
            .withFallback(ConfigFactory.defaultReference(NodeRuntime.class.getClassLoader()))
            .resolve();
    system = ActorSystem.create(Behaviors.empty(), name, config);
    repeatOffLoop(EventLoopWatchdog.TICK_INTERVAL, watch::tick);
  }

  /** Repeats a check that must also run while the event loop is blocked. It must not block. */
  void repeatOffLoop(Duration interval, Runnable check) {
    long every = interval.toNanos();
    var _ = watcher.scheduleAtFixedRate(check, every, every, TimeUnit.NANOSECONDS);
  }

  /** Returns the recorder of fsync durations, in nanoseconds, which outlives restarts. */
  LongConsumer syncTimer() {
    return syncTimer;
  }

  void setSyncTimer(LongConsumer timer) {
    syncTimer = timer;
  }

  /** Returns the side connections, which each instance of the node attaches to its transport. */
  SideConnections sideConnections() {
    return sideConnections;
  }

  TimeOfDay timeOfDay() {
    return timeOfDay;
  }

  EventLoopWatchdog watch() {
    return watch;
  }

  /** Adds the findings about the threads of the node. Thread-safe. */
  void health(HealthReport report) {
    String remedy = ": check the process, disk or appender that receives the log";
    Logs.trouble().ifPresent(cause -> report.warning(Finding.LOG_BLOCKED, cause + remedy));
    watch().warning().ifPresent(text -> report.warning(Finding.EVENT_LOOP_BLOCKED, text));
  }

  /** Returns the event loop that the node's sockets and its actor share. */
  EventLoop loop() {
    return group.next();
  }

  /** Starts a node's actor on the event loop. */
  ActorRef<ActorCommand> spawn(Behavior<ActorCommand> node) {
    return system.systemActorOf(
        node, "node-" + actors.incrementAndGet(), DispatcherSelector.fromConfig("kringle-loop"));
  }

  /** Stops the actor system, then the event loop. */
  CompletionStage<Void> stop() {
    watcher.shutdownNow();
    system.terminate();
    return system
        .getWhenTerminated()
        .thenCompose(done -> {
          LoopExecutor.withdraw(name);
          CompletableFuture<Void> ended = new CompletableFuture<>();
          group
              .shutdownGracefully(0, 1, TimeUnit.SECONDS)
              .addListener(ignored -> ended.complete(null));
          return ended;
        });
  }
}
