package io.kringle.testing;

import io.kringle.Kringle;
import io.kringle.codec.KryoCodec;
import io.kringle.common.BoundedMap;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.testkit.Simulation;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Runs complete nodes with the Java API in a {@link Simulation}. Every message is serialized. */
final class SimulatedHost {

  private static final int MAX_CONFIGS = 64;
  private static final Schema SCHEMA = Schemas.all();

  /** Shared by all rings, because reading the settings is a fifth of the start of a small ring. */
  private static final Map<Map<String, Object>, NodeConfig> CONFIGS =
      Collections.synchronizedMap(new BoundedMap<>(MAX_CONFIGS));

  final KryoCodec codec = new KryoCodec(SCHEMA);
  private final Map<String, Object> settings;

  final BiConsumer<NodeConfig, Kringle> beforeJoin;
  final PayloadTypes payloadTypes;
  final Simulation simulation;
  final Lockstep lockstep;
  final StackFilter filter;
  private final boolean hasLogs;

  /** The addresses at which nodes have started. */
  final Set<Endpoint> addresses = new HashSet<>();

  /** Creates a host without nodes. Settings for addresses and HTTP are ignored. */
  SimulatedHost(
      Function<UnaryOperator<Message>, Simulation> simulator,
      Map<String, Object> settings,
      PayloadTypes payloadTypes,
      BiConsumer<NodeConfig, Kringle> beforeJoin,
      Lockstep.Options options,
      StackFilter filter,
      boolean hasLogs) {
    this.hasLogs = hasLogs;
    this.filter = filter;
    this.payloadTypes = payloadTypes;
    this.beforeJoin = beforeJoin;
    this.settings = new LinkedHashMap<>(settings);
    // Rejects invalid settings before any node starts.
    var _ = config(Map.of());
    simulation = simulator.apply(this::throughBytes);
    lockstep = new Lockstep(simulation, options, filter::mayBlock, this::toString);
  }

  private Message throughBytes(Message message) {
    int length = codec.encodeToBuffer(message);
    return codec.decodeSent(codec.buffer(), 0, length);
  }

  /** Returns the configuration of a node whose own settings override those of all nodes. */
  NodeConfig config(Map<String, ?> own) {
    Map<String, Object> merged = new LinkedHashMap<>(settings);
    merged.putAll(own);
    return CONFIGS.computeIfAbsent(merged, all -> NodeConfig.load(Optional.empty(), all));
  }

  NodeLog newLog() {
    return new NodeLog(simulation::now, hasLogs);
  }

  /** Returns the seed and the state of the run, for assertion messages. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "seed %d, %d of %d nodes up, after %.3f s",
        simulation.seed(),
        simulation.live().size(),
        addresses.size(),
        simulation.now() / 1e9);
  }
}
