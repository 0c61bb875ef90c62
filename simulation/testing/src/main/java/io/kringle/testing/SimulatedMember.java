package io.kringle.testing;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.node.config.NodeConfig;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.RingView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A handle to one node of a {@link SimulatedRing} and the application on it, across restarts. */
final class SimulatedMember<S> {
  private static final int PORT = 7400;

  private NodeConfig config;
  private final int number;
  private Endpoint at;
  private int addresses;
  private final SimulatedDirectory directory;
  private final NodeLog log;
  private SimulatedInstance instance;
  private KringleFuture<S> service;

  /** Starts the node. */
  SimulatedMember(
      int number,
      NodeConfig config,
      SimulatedDirectory directory,
      SimulatedHost host,
      List<Endpoint> seeds,
      Function<Kringle, S> application) {
    at = config.client() ? Endpoint.ofClient(directory.id()) : new Endpoint("node" + number, PORT);
    this.number = number;
    this.config = config;
    this.directory = directory;
    log = host.newLog();
    log.add("**", at, "starts");
    instance = new SimulatedInstance(host, config, at, directory, seeds, log);
    service = instance.whenJoined(application);
  }

  void restart(SimulatedHost host, List<Endpoint> seeds, Function<Kringle, S> application) {
    log.add("**", at, "starts again");
    if (!isClient() && !config.persistsRecords()) {
      directory.lose();
    }
    instance = new SimulatedInstance(host, config, at, directory, seeds, log);
    service = instance.whenJoined(application);
  }

  void configure(NodeConfig changed) {
    config = changed;
  }

  /** Gives a member that is down another address, as a pod gets when it is created again. */
  void changeAddress() {
    if (!isClient()) {
      at = new Endpoint("node" + number + "-" + ++addresses, PORT);
    }
  }

  void end(String how, Consumer<Id> killing) {
    log.add("**", at, how);
    killing.accept(id());
    directory.crash();
  }

  NodeConfig config() {
    return config;
  }

  /** Whether the next process will resume a ring. */
  boolean remembersRing() {
    return (isClient() || config.persistsRecords()) && directory.memory().ring().isPresent();
  }

  Id id() {
    return directory.id();
  }

  Endpoint endpoint() {
    return at;
  }

  SimulatedDirectory directory() {
    return directory;
  }

  NodeLog log() {
    return log;
  }

  boolean isClient() {
    return at.isClient();
  }

  boolean isUp() {
    return instance.isUp();
  }

  boolean isActive() {
    return instance.isUp() && instance.ring().isActive();
  }

  RingView ring() {
    return instance.ring();
  }

  SimulatedInstance instance() {
    return instance;
  }

  Kringle kringle() {
    return instance.kringle();
  }

  /** Returns a stage that completes with the service once the node is in the ring. */
  KringleFuture<S> service() {
    return service;
  }

  void checkInvariants() {
    if (instance.isUp()) {
      instance.stack().checkInvariants();
    }
  }

  /** Returns whether each running member is in the ring, and knows both of its neighbours. */
  static <S> boolean formOneRing(Collection<SimulatedMember<S>> members) {
    List<SimulatedMember<S>> circle =
        members.stream()
            .filter(member -> member.isUp() && !member.isClient())
            .sorted(Comparator.comparing(SimulatedMember::id))
            .toList();
    for (int i = 0; i < circle.size(); i++) {
      SimulatedMember<S> before = circle.get(Math.floorMod(i - 1, circle.size()));
      SimulatedMember<S> after = circle.get((i + 1) % circle.size());
      LeafSet leaves = circle.get(i).ring().leafSet();
      boolean knows =
          leaves.predecessor().equals(before.ring().self())
              && leaves.successor().equals(after.ring().self());
      if (!knows || !circle.get(i).isActive()) {
        return false;
      }
    }
    return true;
  }
}
