package io.kringle.node.process;

import io.kringle.Durability;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleCodec;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.node.LiveNode;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.NodeSettings;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.NodeFuture;
import io.kringle.node.spi.json.PayloadTypes;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Implements {@link KringleBuilder} for nodes in this process. */
public final class NodeBuilder implements KringleBuilder {

  /** Settings that any other source overrides. */
  private static final Map<String, String> DEFAULTS = Map.of("listen", "127.0.0.1:0", "http", "");

  static {
    // A class of Netty keeps the logger that it gets when it is initialized.
    NettyLogs.install();
  }

  private final Map<String, Object> settings = new LinkedHashMap<>();

  private Map<String, String> environment = Map.of();

  private Optional<Path> file = Optional.empty();

  private Optional<Executor> callbacks = Optional.empty();

  private PayloadTypes payloadTypes = PayloadTypes.DEFAULT;

  private Optional<MeterRegistry> registry = Optional.empty();

  private ObservationRegistry observations = ObservationRegistry.NOOP;
  private Consumer<Kringle> beforeJoin = node -> instrument((LiveNode) node);

  private String application = "";
  private final String origin;
  private final Properties ignored;

  /** Creates the builder that {@link Kringle#builder} returns. */
  public NodeBuilder() {
    this("the builder", System.getProperties());
  }

  /**
   * Creates a builder for a framework that has its own configuration.
   *
   * @param origin names the source of the settings in error messages
   * @param ignored the system properties that the framework does not read; they must not name a
   *     setting
   */
  public NodeBuilder(String origin, Properties ignored) {
    this.origin = origin;
    this.ignored = ignored;
  }

  /** Sets the name of the application, which is part of a client's default name. */
  public void setApplication(String name) {
    application = name;
  }

  @Override
  public KringleBuilder set(String name, Object value) {
    settings.put(name, value);
    return this;
  }

  @Override
  public KringleBuilder config(Path hocon) {
    file = Optional.of(hocon);
    return this;
  }

  @Override
  public KringleBuilder environment(Map<String, String> variables) {
    environment = Map.copyOf(variables);
    return this;
  }

  @Override
  public KringleBuilder callbackExecutor(Executor executor) {
    callbacks = Optional.of(executor);
    return this;
  }

  @Override
  public KringleBuilder meterRegistry(MeterRegistry target) {
    registry = Optional.of(target);
    return this;
  }

  @Override
  public KringleBuilder observations(ObservationRegistry target) {
    observations = Objects.requireNonNull(target, "the registry is null");
    return this;
  }

  private void instrument(LiveNode node) {
    registry.ifPresent(node::exportMeters);
    if (!observations.equals(ObservationRegistry.NOOP)) {
      node.observe(observations);
    }
  }

  /** Returns whether the application has chosen a codec. */
  public boolean hasCodec() {
    return payloadTypes.codec().isPresent();
  }

  @Override
  public KringleBuilder codec(KringleCodec codec) {
    payloadTypes = new PayloadTypes(Optional.of(codec));
    return this;
  }

  @Override
  public KringleBuilder beforeJoin(Consumer<Kringle> setup) {
    beforeJoin = beforeJoin.andThen(setup);
    return this;
  }

  @Override
  public KringleFuture<Kringle> start() {
    NodeConfig config;
    try {
      config = read().config();
    } catch (IllegalArgumentException invalid) {
      return failed(ApiFailures.invalid(invalid));
    }
    return start(config, callbacks, payloadTypes, beforeJoin);
  }

  /** Checks first, so that a refused wait leaves no node running. */
  @Override
  public Kringle startAndWait() {
    EventLoopThread.checkMayBlock();
    return start(read().config(), callbacks, payloadTypes, beforeJoin).await();
  }

  @Override
  public List<String> settings() {
    return read().lines();
  }

  public NodeSettings read() {
    NodeSettings all =
        NodeSettings.read(
            new NodeSettings.Sources(origin, settings, environment, file, DEFAULTS),
            ignored,
            application);
    NodeConfig config = all.config();
    if (!config.client()
        && config.data().isEmpty()
        && config.durability() != Durability.MEMORY
        && all.isSet("durability")) {
      throw new IllegalArgumentException(
          "kringle.durability promises that writes reach a disk, but the node has none: set"
              + " kringle.data, or remove the setting");
    }
    return all;
  }

  /** Starts a node with settings that have been read already. */
  public static KringleFuture<Kringle> start(NodeConfig config, Optional<Executor> callbacks) {
    return start(config, callbacks, PayloadTypes.DEFAULT, node -> {});
  }

  private static KringleFuture<Kringle> start(
      NodeConfig config,
      Optional<Executor> callbacks,
      PayloadTypes payloadTypes,
      Consumer<Kringle> beforeJoin) {
    // Akka and file channels fail on an interrupted thread. The interrupt is for the caller's wait.
    boolean wasInterrupted = Thread.interrupted();
    try {
      ProcessLimitsCheck.run(config, Path.of("/"));
      OpenFilesCheck.run(config);
      ProcessPlatform platform = new ProcessPlatform(config, callbacks);
      LiveNode node = new LiveNode(config, platform, payloadTypes);
      SetupWatchdog watchdog =
          new SetupWatchdog(node.calls(), platform.loopClock(), config.startTimeout());
      CompletionStage<Kringle> started =
          node.begin(same -> watchdog.watch(() -> beforeJoin.accept(same)));
      keepJvmAlive(node.ended().onLoop().toCompletableFuture());
      // Leaves the supervisor's thread, on which a callback that closes the node would deadlock.
      // The stage is a plain one, so that the start can be cancelled at any time.
      return new NodeFuture<Kringle>(EventLoopThread::checkMayBlock)
          .own(
              CompletableFuture.completedFuture(started)
                  .thenCompose(same -> same)
                  .whenCompleteAsync((joined, failure) -> {}, HandlerThreads.start()),
              unwanted -> {
                var _ = unwanted.stop();
              },
              node::cancelStart);
    } catch (KringleException refused) {
      return failed(refused);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static KringleFuture<Kringle> failed(KringleException failure) {
    return new NodeFuture<Kringle>(EventLoopThread::checkMayBlock)
        .follow(CompletableFuture.failedFuture(failure));
  }

  /** All other threads are daemons, so that a stuck handler cannot outlive a closed node. */
  private static void keepJvmAlive(CompletionStage<Void> ended) {
    Thread thread =
        new Thread(
            ended.exceptionally(failure -> null).toCompletableFuture()::join, "kringle-keep-alive");
    thread.setDaemon(false);
    thread.start();
  }
}
