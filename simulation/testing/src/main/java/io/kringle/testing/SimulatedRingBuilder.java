package io.kringle.testing;

import io.kringle.Kringle;
import io.kringle.KringleCodec;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.ring.Message;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Configures and starts a {@link SimulatedRing}.
 *
 * @param <S> the type of the service on each node
 */
public final class SimulatedRingBuilder<S> {
  private final Map<String, Object> settings;
  private final Function<Kringle, S> service;
  private int nodes = 5;
  private long seed = 1;
  private boolean hasSeedName;
  private boolean hasLogs = true;
  private PayloadTypes payloadTypes = PayloadTypes.DEFAULT;
  private BiConsumer<NodeConfig, Kringle> beforeJoin = (config, node) -> {};
  private Lockstep.Options handlers = new Lockstep.Options(false, Duration.ofSeconds(5));

  private SimulatedRingBuilder(Map<String, Object> settings, Function<Kringle, S> service) {
    this.settings = settings;
    this.service = service;
  }

  static SimulatedRingBuilder<Kringle> create() {
    // Fixed, because a run must depend on its seed only, and not on this machine.
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("data", "simulated");
    settings.put("capacity.cpu", "2");
    settings.put("capacity.memory", "1GB");
    // Slow transfers overlap with more faults.
    settings.put("replication.transfer.bytes-per-second", "4MiB");
    return new SimulatedRingBuilder<>(settings, kringle -> kringle);
  }

  /** Sets the initial number of nodes. Default: 5. */
  public SimulatedRingBuilder<S> nodes(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("nodes must be at least 1, was " + count);
    }
    nodes = count;
    return this;
  }

  /** Sets the seed of all random choices. Default: 1. */
  public SimulatedRingBuilder<S> seed(long number) {
    seed = number;
    return this;
  }

  /**
   * Sets a setting of every node, by its path below {@code kringle} in {@code reference.conf}.
   * Settings for addresses and HTTP are ignored, and {@code data} only says whether a node has a
   * disk.
   */
  public SimulatedRingBuilder<S> set(String name, Object value) {
    settings.put(name, value);
    return this;
  }

  /**
   * Runs the nodes without data directories, as embedded nodes run by default. A node then loses
   * its records when its process ends, and {@linkplain SimulatedRing#restart restarts} empty.
   */
  public SimulatedRingBuilder<S> withoutDataDirectories() {
    return set("data", "");
  }

  /**
   * Lets the nodes find each other through one seed name, as pods behind a headless Service do. Its
   * answers are sometimes late, empty, partial or stale, and each restart changes a node's address.
   */
  public SimulatedRingBuilder<S> withSeedName() {
    hasSeedName = true;
    return this;
  }

  /**
   * Leaves the {@linkplain SimulatedRing#log logs} empty, and logs no failures of handlers. This
   * saves memory in a large ring.
   */
  public SimulatedRingBuilder<S> withoutLogs() {
    hasLogs = false;
    return this;
  }

  /** Sets the codec of every node, as {@link io.kringle.KringleBuilder#codec} does. */
  public SimulatedRingBuilder<S> codec(KringleCodec codec) {
    payloadTypes = new PayloadTypes(Optional.of(codec));
    return this;
  }

  /**
   * Sets the factory of the service, which is called each time a node has started and joined the
   * ring. The factory runs as a handler, so it may wait for the futures of its node. The service
   * must not start threads, or read any clock but {@link Kringle#clock}.
   */
  public <T> SimulatedRingBuilder<T> service(Function<Kringle, T> application) {
    SimulatedRingBuilder<T> typed = new SimulatedRingBuilder<>(settings, application);
    typed.handlers = handlers;
    typed.hasSeedName = hasSeedName;
    typed.hasLogs = hasLogs;
    typed.payloadTypes = payloadTypes;
    typed.beforeJoin = beforeJoin;
    return typed.nodes(nodes).seed(seed);
  }

  /**
   * Adds code that runs at each start of each node before it joins the ring, as {@link
   * io.kringle.KringleBuilder#beforeJoin} does. Its exceptions propagate to the test.
   */
  public SimulatedRingBuilder<S> beforeJoin(Consumer<Kringle> setup) {
    beforeJoin = beforeJoin.andThen((config, node) -> setup.accept(node));
    return this;
  }

  /** Like {@link #beforeJoin}, but skips clients. */
  public SimulatedRingBuilder<S> beforeMemberJoin(Consumer<Kringle> setup) {
    beforeJoin =
        beforeJoin.andThen((config, node) -> {
          if (!config.client()) {
            setup.accept(node);
          }
        });
    return this;
  }

  /**
   * Like {@link #beforeJoin}, but only for {@linkplain SimulatedRing#addClient clients}: for an
   * application that hosts its services and entities beside servers that know nothing of them.
   */
  public SimulatedRingBuilder<S> beforeClientJoin(Consumer<Kringle> setup) {
    beforeJoin =
        beforeJoin.andThen((config, node) -> {
          if (config.client()) {
            setup.accept(node);
          }
        });
    return this;
  }

  /**
   * Sets how long a handler may compute, or block on something that is not simulated, before the
   * test fails with the handler's stack. Time in which the handler waits for a processor or is
   * stopped in a debugger does not count. Default: 5 s.
   *
   * @param timeout real time; positive
   */
  public SimulatedRingBuilder<S> stallTimeout(Duration timeout) {
    handlers = new Lockstep.Options(handlers.inline(), Arguments.timeout(timeout));
    return this;
  }

  /**
   * Runs all handlers on the test's thread, which saves two thread switches per call. Use it for
   * long runs of handlers that never wait: a handler that waits throws, as on the event loop, and a
   * stalled handler is not detected.
   */
  public SimulatedRingBuilder<S> inlineHandlers() {
    handlers = new Lockstep.Options(true, handlers.stallTimeout());
    return this;
  }

  /**
   * Starts the nodes one by one, and returns when each knows its neighbours.
   *
   * @throws IllegalArgumentException if a setting is unknown or out of range
   */
  public SimulatedRing<S> start() {
    return start(wire -> new Simulation(seed, wire), StackFilter.NONE);
  }

  /**
   * Starts the nodes in a simulation that has none yet, as {@link #start()} does. The seed, the
   * network and the serialization of messages are those of the simulation.
   */
  public SimulatedRing<S> startIn(Simulation simulation) {
    return startIn(simulation, StackFilter.NONE);
  }

  /** Like {@link #startIn(Simulation)}, with a filter in every node. */
  public SimulatedRing<S> startIn(Simulation simulation, StackFilter filter) {
    return start(wire -> simulation, filter);
  }

  private SimulatedRing<S> start(
      Function<UnaryOperator<Message>, Simulation> simulator, StackFilter filter) {
    SimulatedRing<S> ring =
        new SimulatedRing<>(
            new SimulatedHost(
                simulator, settings, payloadTypes, beforeJoin, handlers, filter, hasLogs),
            service,
            hasSeedName);
    ring.form(nodes);
    return ring;
  }

  /**
   * Runs a test on a new ring for each seed.
   *
   * @param last the last seed, inclusive
   * @throws AssertionError for the first seed that throws; the message names the seed
   */
  // Justification for the broad catch: the exception is rethrown with the seed.
  @SuppressWarnings("IllegalCatch")
  public void forSeeds(long first, long last, Consumer<SimulatedRing<S>> scenario) {
    for (long each = first; each <= last; each++) {
      try (SimulatedRing<S> ring = seed(each).start()) {
        scenario.accept(ring);
      } catch (RuntimeException | Error failed) {
        throw new AssertionError("with seed " + each + ": " + failed.getMessage(), failed);
      }
    }
  }
}
