package io.kringle.sim.scenario;

import io.kringle.common.Result;
import io.kringle.node.NodeStack;
import io.kringle.node.config.StackConfig;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.SimulatedDisk;
import io.kringle.testkit.CheckedWorld;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** One node of a scenario over all its lives: the layers that run, and what its disk keeps. */
final class ScenarioNode {
  /** Arcs are merged before a quiet ring is taken for settled. */
  private static final StackConfig SETTINGS =
      StackConfig.DEFAULT.withReplication(
          StackConfig.DEFAULT
              .replication()
              .withMergeAfter(Duration.ofSeconds(10))
              .withTransfer(new ReplicationConfig.Transfer(4 << 20, 64 << 10, 16)));

  private static final int PORT = 7400;
  private static final Duration LEAVING = Duration.ofMinutes(10);

  private final Simulation simulation;
  private final Codec codec;
  private final UnaryOperator<World> observed;
  private final Consumer<ScenarioNode> stepEnded;
  private final SplittableRandom random;
  private final SimulatedDisk disk = new SimulatedDisk();
  private RememberedPeers remembered = new RememberedPeers();
  private Optional<Id> ringId = Optional.empty();
  private Optional<Life> life = Optional.empty();
  private Optional<SimulatedDisk.Copy> backup = Optional.empty();
  private Peer self;

  /** What runs from a start to the next crash or stop. */
  private record Life(NodeStack stack, ArcStorage storage) {}

  /**
   * A node that was never started.
   *
   * @param observed the world in which what the node sends is seen
   * @param stepEnded is told after each step of the node
   */
  ScenarioNode(
      String name,
      Simulation simulation,
      Codec codec,
      UnaryOperator<World> observed,
      Consumer<ScenarioNode> stepEnded) {
    this.simulation = simulation;
    this.codec = codec;
    this.observed = observed;
    this.stepEnded = stepEnded;
    Id id = NodeNames.id(name);
    random = new SplittableRandom(simulation.seed() ^ id.high());
    self = new Peer(id, new Endpoint(name, PORT), random.nextLong());
  }

  Peer self() {
    return self;
  }

  boolean isUp() {
    return life.isPresent();
  }

  boolean isActive() {
    return life.filter(present -> present.stack.ring().isActive()).isPresent();
  }

  /** The layers that run. */
  NodeStack stack() {
    return life.orElseThrow(() -> new IllegalStateException(self.endpoint().host() + " is down"))
        .stack;
  }

  /** Has the node do something in a step of its own. */
  void step(Consumer<NodeStack> task) {
    task.accept(stack());
    endStep();
  }

  /**
   * Starts the node. It goes back to the ring that its disk knows, else into that of the seeds;
   * with neither it makes a ring.
   */
  void start(List<Endpoint> seeds) {
    checkDown();
    simulation.start(
        self,
        world -> {
          World seen = new CheckedWorld(observed.apply(world), this::endStep);
          ArcStorage storage = disk.open(seen);
          NodeStack stack = new NodeStack(seen, codec, self, SETTINGS, storage, remembered);
          life = Optional.of(new Life(stack, storage));

          enter(stack, seeds);
          return new Steps(stack);
        });
  }

  private void checkDown() {
    if (isUp()) {
      throw new IllegalStateException(self.endpoint().host() + " is up");
    }
  }

  private void enter(NodeStack stack, List<Endpoint> seeds) {
    if (ringId.isPresent()) {
      stack.lifecycle().resume(ringId.get(), seeds, this::entered);
    } else if (seeds.isEmpty()) {
      stack.lifecycle().create(Id.random(random), seeds, this::entered);
    } else {
      stack.lifecycle().join(seeds, this::entered);
    }
  }

  private void entered(Result<Id> result) {
    if (result instanceof Result.Ok<Id> ok) {
      ringId = Optional.of(ok.value());
    } else {
      throw new IllegalStateException(self.endpoint().host() + " cannot join: " + result);
    }
  }

  /** Ends the process at once. What its disk was still writing may be lost. */
  void crash() {
    stack();
    simulation.kill(self.id());
    disk.crash(random);
    life = Optional.empty();
  }

  /** Ends the machine at once: unlike a crash this breaks no connection, so no peer is told. */
  void vanish() {
    stack();
    simulation.vanish(self.id());
    disk.crash(random);
    life = Optional.empty();
  }

  /** Has the node hand over what it leads, have its place kept, and end. */
  void stop() {
    step(stack -> stack.lifecycle().stop(this::end));
  }

  /** Has the node leave for good: it ends once others keep all that it kept. */
  void leave() {
    step(stack -> stack.lifecycle().leave(false, LEAVING, Runnable::run, this::left));
  }

  private void left(Result<Integer> result) {
    if (!result.isOk()) {
      throw new IllegalStateException(self.endpoint().host() + " cannot leave: " + result);
    }
    end();
    loseDisk();
  }

  private void end() {
    life.orElseThrow().storage.close();
    simulation.kill(self.id());
    life = Optional.empty();
  }

  /** Removes all that the disk of a node keeps that is down: its next life is a new member. */
  void loseDisk() {
    checkDown();
    disk.lose();
    remembered = new RememberedPeers();
    ringId = Optional.empty();
    self = new Peer(self.id(), self.endpoint(), random.nextLong());
  }

  /** Copies what is durable on the disk. */
  void backUp() {
    backup = Optional.of(disk.copyWithout(0));
  }

  /** Replaces the disk of a node that is down by its backup. */
  void restore() {
    checkDown();
    disk.putBack(backup.orElseThrow(() -> new IllegalStateException("there is no backup")));
  }

  private void endStep() {
    if (isUp()) {
      stepEnded.accept(this);
    }
  }

  /** The layers, with the end of each step told. */
  private final class Steps implements Inbound {
    private final Inbound stack;

    Steps(Inbound stack) {
      this.stack = stack;
    }

    @Override
    public void received(Peer from, Message message) {
      stack.received(from, message);
      endStep();
    }

    @Override
    public void unreachable(Peer peer, String reason) {
      stack.unreachable(peer, reason);
      endStep();
    }

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {
      stack.contactFailed(endpoint, reason);
      endStep();
    }
  }
}
