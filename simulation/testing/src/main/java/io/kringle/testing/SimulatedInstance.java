package io.kringle.testing;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.common.Result;
import io.kringle.node.LiveNode;
import io.kringle.node.NodeStack;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.StackConfig;
import io.kringle.node.entry.RingEntry;
import io.kringle.node.files.Identity;
import io.kringle.node.spi.Mailbox;
import io.kringle.node.spi.NodeFuture;
import io.kringle.node.spi.Step;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.protocol.NoStorage;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.testkit.SimulatedNode;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A running instance of a simulated node, from its start to its crash or stop. After a crash its
 * stages never complete, and it calls no handler, as with a killed process.
 */
final class SimulatedInstance {
  private final Simulation simulation;
  private final Lockstep lockstep;
  private final SimulatedHandlers handlers;
  private final NodeConfig config;
  private final SimulatedDirectory directory;
  private final List<Endpoint> seeds;
  private final Codec codec;
  private final StackFilter filter;
  private final Endpoint at;
  private final NodeLog log;
  private final HandlerOwner process;
  private final LiveNode kringle;
  private final CompletionStage<Kringle> entered;

  private Parts parts;

  private record Parts(SimulatedNode node, World world, ArcStorage records, NodeStack stack) {}

  /**
   * Starts a node. It joins the ring in its directory, or else that of its seeds, or else creates
   * one.
   */
  SimulatedInstance(
      SimulatedHost host,
      NodeConfig config,
      Endpoint at,
      SimulatedDirectory directory,
      List<Endpoint> seeds,
      NodeLog log) {
    host.addresses.add(at);
    this.filter = host.filter;
    this.simulation = host.simulation;
    this.lockstep = host.lockstep;
    this.config = config;
    this.directory = directory;
    this.codec = host.codec;
    this.at = at;
    this.log = log;
    this.seeds = List.copyOf(filter.seeds(seeds));
    parts = boot();
    process = new HandlerOwner(parts.node(), parts.world());
    handlers = new SimulatedHandlers(process, config, lockstep, log.isEnabled());
    kringle =
        new LiveNode(config, new SimulatedPlatform(this, lockstep, handlers), host.payloadTypes);
    entered = kringle.begin(node -> host.beforeJoin.accept(config, node));
  }

  private Parts boot() {
    directory.checkLog();
    Identity identity = directory.identity();
    // A client keeps no records, so each of its starts is a new incarnation.
    long incarnation = identity.incarnation() + (at.isClient() ? simulation.now() : 0);
    Peer self = new Peer(identity.id(), at, incarnation);
    CompletableFuture<Function<SimulatedNode, Parts>> assembled = new CompletableFuture<>();
    CompletableFuture<Inbound> inbound = new CompletableFuture<>();
    simulation.limitConnections(self.id(), config.transport().maxConnections());
    SimulatedNode node =
        simulation.start(
            self,
            bare -> {
              World world = filter.around(self, log.watching(bare), inbound::join);
              ArcStorage records = self.isClient() ? new NoStorage() : open(world);
              NodeStack stack =
                  new NodeStack(
                      world,
                      codec,
                      self,
                      filter.around(self, StackConfig.of(config)),
                      records,
                      directory.memory().peers(),
                      collections -> filter.around(world, collections),
                      keyed -> filter.around(world, keyed));
              assembled.complete(started -> new Parts(started, world, records, stack));
              inbound.complete(log.watching(filter.around(stack)));
              return inbound.join();
            });
    return assembled.join().apply(node);
  }

  private ArcStorage open(World world) {
    filter.opening(directory.records());
    return filter.around(directory.records().open(world, config.durability()));
  }

  /** Closes the layers, runs a task, and creates new layers in the same process. */
  void reboot(Runnable between) {
    log.add("**", at, "restarts within its process");
    Id before = parts.node().peer().id();
    parts.records().close();
    simulation.kill(before);
    between.run();
    if (directory.id().equals(before) && !config.persistsRecords()) {
      directory.becomeNewMember();
    }
    simulation.rename(before, directory.id());
    parts = boot();
    process.continueOn(parts.node(), parts.world());
  }

  public boolean isUp() {
    return process.isUp();
  }

  HandlerOwner process() {
    return process;
  }

  SimulatedDirectory directory() {
    return directory;
  }

  public Kringle kringle() {
    return kringle;
  }

  /** Creates the node's service, as a handler, once the node has joined the ring. */
  <S> KringleFuture<S> whenJoined(Function<Kringle, S> application) {
    return new NodeFuture<S>(lockstep)
        .follow(
            entered.thenApplyAsync(application, call -> handlers.run("the service factory", call)));
  }

  public RingView ring() {
    return parts.stack().ring();
  }

  ArcStorage records() {
    return parts.records();
  }

  NodeStack stack() {
    return parts.stack();
  }

  SimulatedNode node() {
    return parts.node();
  }

  World world() {
    return parts.world();
  }

  NodeConfig config() {
    return config;
  }

  /** Runs a task as a step of the node, at its current time. */
  void inStep(Step step) {
    mailbox().tell(step);
  }

  /** Returns the mailbox of the current layers, which drops all steps after a restart. */
  Mailbox mailbox() {
    Parts current = parts;
    return step -> current.world().after(Duration.ZERO, () -> step.run(current.stack()));
  }

  /** Founds, joins or resumes a ring, as a real node does. */
  void enter(Consumer<Result<Id>> done) {
    new RingEntry(
            config, seeds, directory.memory(), config.persistsRecords(), !directory.wasInRing())
        .enter(parts.stack(), UnaryOperator.identity(), done);
  }

  /** Stops the node, and notifies its application. */
  void end() {
    parts.records().close();
    simulation.kill(parts.node().peer().id());
    lockstep.unwind();
  }
}
