package io.kringle.testing;

import io.kringle.Kringle;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Message;
import io.kringle.ring.wire.KryoCodec;
import io.kringle.testkit.Simulation;
import java.util.List;
import java.util.function.Consumer;

/**
 * Where nodes of the Java API run in a simulation: one thread, virtual time, one seed. The nodes
 * are whole, with every layer, and every message goes through its bytes.
 */
final class SimulatedHost {
  private final KryoCodec codec = new KryoCodec(Schemas.all());
  private final NodeConfig config;
  private final Consumer<Kringle> beforeJoin;
  private final Simulation simulation;

  /**
   * A simulation without nodes.
   *
   * @param config of every node; what is said there of addresses, directories and HTTP means
   *     nothing here
   */
  public SimulatedHost(long seed, NodeConfig config) {
    this(seed, config, node -> {});
  }

  SimulatedHost(long seed, NodeConfig config, Consumer<Kringle> beforeJoin) {
    this.beforeJoin = beforeJoin;
    this.config = config;
    simulation = new Simulation(seed, this::throughBytes);
  }

  private Message throughBytes(Message message) {
    int length = codec.encodeToBuffer(message);
    return codec.decode(codec.buffer(), 0, length);
  }

  /** What the nodes run on. */
  public Simulation simulation() {
    return simulation;
  }

  /**
   * Starts a node, which joins its ring at once: the ring in its directory, else that of its seeds,
   * else a new one.
   *
   * @param at its address, the same after each start
   * @param log notes what it sends and receives
   */
  public SimulatedInstance start(
      Endpoint at, SimulatedDirectory directory, List<Endpoint> seeds, NodeLog log) {
    return new SimulatedInstance(simulation, codec, config, at, directory, seeds, log, beforeJoin);
  }
}
