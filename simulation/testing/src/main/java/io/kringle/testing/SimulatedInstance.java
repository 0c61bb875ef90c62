package io.kringle.testing;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.node.LiveNode;
import io.kringle.node.NodeStack;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.StackConfig;
import io.kringle.node.files.Identity;
import io.kringle.node.spi.NodeFuture;
import io.kringle.node.spi.Step;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.NoStorage;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.testkit.SimulatedNode;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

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
  private final SimulatedNode node;
  private final Parts parts;
  private final LiveNode kringle;
  private final CompletionStage<Kringle> entered;

  private record Parts(World world, ArcStorage records, NodeStack stack) {}

  SimulatedInstance(
      Simulation simulation,
      Lockstep lockstep,
      Codec codec,
      NodeConfig config,
      Endpoint at,
      SimulatedDirectory directory,
      List<Endpoint> seeds,
      NodeLog log,
      PayloadTypes payloadTypes,
      Consumer<Kringle> beforeJoin) {
    this.simulation = simulation;
    this.lockstep = lockstep;
    this.config = config;
    this.directory = directory;
    this.seeds = List.copyOf(seeds);
    Identity identity = directory.identity();
    // A client keeps no records, so each of its starts is a new incarnation.
    long incarnation = identity.incarnation() + (at.isClient() ? simulation.now() : 0);
    Peer self = new Peer(identity.id(), at, incarnation);
    CompletableFuture<Parts> assembled = new CompletableFuture<>();
    node =
        simulation.start(
            self,
            bare -> {
              World world = log.watching(bare);
              ArcStorage records =
                  self.isClient() ? new NoStorage() : directory.records().open(world);
              NodeStack stack =
                  new NodeStack(
                      world, codec, self, StackConfig.of(config), records, directory.peers());
              assembled.complete(new Parts(world, records, stack));
              return log.watching(stack);
            });
    parts = assembled.join();
    handlers = new SimulatedHandlers(new HandlerOwner(node, parts.world()), config, lockstep);
    kringle = new LiveNode(config, new SimulatedPlatform(this, lockstep, handlers), payloadTypes);
    entered = kringle.begin(beforeJoin);
  }

  public boolean isUp() {
    return node.isUp();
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

  /** Throws an {@link IllegalStateException} if an invariant of any layer is broken. */
  public void checkInvariants() {
    parts.stack().checkInvariants();
  }

  World world() {
    return parts.world();
  }

  NodeConfig config() {
    return config;
  }

  /** Runs a task as a step of the node, at its current time. */
  void inStep(Step step) {
    parts.world().after(Duration.ZERO, () -> step.run(parts.stack()));
  }

  /** Joins the ring in the directory, or else that of the seeds, or else creates one. */
  void enter(Consumer<Result<Id>> done) {
    Optional<Id> known = directory.identity().ringId();
    if (known.isPresent()) {
      parts.stack().resume(known.get(), seeds, done);
    } else if (seeds.isEmpty()) {
      parts.stack().create(Id.random(parts.world().random()), seeds, done);
    } else {
      parts.stack().join(seeds, done);
    }
  }

  void entered(Id ring) {
    directory.joinedRing(ring);
  }

  /** Deletes the directory: the node starts as a new member next. */
  void leftForGood() {
    directory.lose();
  }

  /** Stops the node, and notifies its application. */
  void end() {
    parts.records().close();
    simulation.kill(node.peer().id());
    lockstep.unwind();
  }
}
