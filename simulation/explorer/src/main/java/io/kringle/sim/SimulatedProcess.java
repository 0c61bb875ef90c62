package io.kringle.sim;

import io.kringle.replication.ArcStatus;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.SimulatedDisk;
import io.kringle.testkit.CheckedWorld;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * One process of an explored ring as an operator runs it: it has an address for good, a disk that
 * outlives it, and a supervisor that starts it anew when it could not get into the ring and has
 * ended itself, as a real node does.
 *
 * <p>On the disk are the id, the incarnation, the ring once it was joined, and the remembered
 * peers, and the records. Where those are kept in memory only, each life has a new incarnation.
 *
 * @param <N> what runs in it
 */
public final class SimulatedProcess<N extends NodeUnderTest> {
  private static final Duration MIN_RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(5);

  private static final int MAX_STEPS_PER_INSTANT = 100_000;

  /** Of one life, which takes some tens of thousands; more is a storm of messages. */
  private static final long MAX_STEPS = 5_000_000;

  private final RunContext context;
  private final NodeFactory<N> factory;
  private final int number;
  private final Endpoint endpoint;
  private final boolean keepsRecords;
  private final List<Endpoint> seeds;
  private final SimulatedDisk disk = new SimulatedDisk();

  /** What a crash leaves of the last writes. */
  private final SplittableRandom chance;

  private final Consumer<SimulatedProcess<N>> joined;
  private Peer self;
  private Optional<Id> ringOnDisk = Optional.empty();
  private RememberedPeers remembered = new RememberedPeers();
  private Optional<Instance> instance = Optional.empty();
  private boolean isTrying;
  private boolean isLeaving;
  private int failedJoins;

  /** The end of its latest pause. */
  private long awakeFrom;

  /**
   * A process that was never started.
   *
   * @param number of this process, from 0 on
   * @param seeds what it is configured with
   * @param joined told of it each time it has got into the ring
   */
  SimulatedProcess(
      RunContext context,
      NodeFactory<N> factory,
      int number,
      List<Endpoint> seeds,
      Consumer<SimulatedProcess<N>> joined) {
    this.context = context;
    this.factory = factory;
    this.number = number;
    this.endpoint = endpoint(number);
    this.seeds = List.copyOf(seeds);
    this.joined = joined;
    this.keepsRecords = factory.keepsRecords();
    this.self = new Peer(context.random().id(), endpoint, context.random().word());
    this.chance = new SplittableRandom(self.incarnation());
  }

  /** Where the process of this number listens. */
  static Endpoint endpoint(int number) {
    return new Endpoint("node-" + number, 7400);
  }

  // ---- its lives

  /** Starts the process, which makes the ring. */
  void create(Id ringId) {
    begin(node -> node.create(ringId));
    ringOnDisk = Optional.of(ringId);
    isTrying = false;
  }

  /** Starts the process with what is on its disk. */
  void start() {
    if (disk.isLogDamaged()) {
      damagedLogFound();
    }
    if (!keepsRecords) {
      self = new Peer(self.id(), endpoint, context.random().word());
    }
    remembered = new RememberedPeers(remembered.snapshot());
    context.log().add(this + (ringOnDisk.isPresent() ? " returns" : " starts"));
    begin(node -> enter(node, result -> entered(node, result)));
  }

  /** As a real node does, by {@link io.kringle.replication.protocol.Redundancy}. */
  private void damagedLogFound() {
    if (factory.isReplaceable(self, disk)) {
      context.log().add(this + " has a damaged log, and starts as a new member");
      beNewMember();
    } else {
      context.log().add(this + " has a damaged log, and goes on without what came after that");
      disk.dropDamaged();
    }
  }

  private void enter(N node, Consumer<Result<Id>> done) {
    if (ringOnDisk.isPresent()) {
      node.resume(ringOnDisk.get(), seeds, done);
    } else {
      node.join(seeds, done);
    }
  }

  private void begin(Consumer<N> enter) {
    isTrying = true;
    isLeaving = false;
    context
        .simulation()
        .start(
            self,
            world -> {
              Instance begun = new Instance(world);
              awakeFrom = -1;
              instance = Optional.of(begun);
              begun.node.onOutdated(
                  reason -> later(Duration.ZERO, begun.node, () -> becomeNewMember(reason)));
              enter.accept(begun.node);
              return begun;
            });
  }

  private void entered(N node, Result<Id> result) {
    if (node().filter(node::equals).isEmpty()) {
      return;
    }
    if (result instanceof Result.Ok<Id> ok) {
      ringOnDisk = Optional.of(ok.value());
      isTrying = false;
      context.log().add(this + " is active");
      joined.accept(this);
    } else if (isTrying && result instanceof Result.Failed<Id> failed) {
      failedJoins++;
      context.log().add(this + " gives up: " + failed.failure());
      later(Duration.ZERO, node, this::end);
      Duration pause = context.random().between(MIN_RESTART_DELAY, MAX_RESTART_DELAY);
      context.simulation().at(pause, this::startIfWanted);
    }
  }

  /** Starts it if it is neither up nor about to be started anyway. */
  public void startIfDown() {
    if (!isUp() && !isTrying) {
      start();
    }
  }

  /** The supervisor's turn, unless the machine went down meanwhile. */
  private void startIfWanted() {
    if (isTrying && !isUp()) {
      start();
    }
  }

  private void later(Duration delay, N owner, Runnable task) {
    context
        .simulation()
        .at(
            delay,
            () -> {
              if (node().filter(owner::equals).isPresent()) {
                task.run();
              }
            });
  }

  private void becomeNewMember(String reason) {
    context.log().add(this + " is to be a new member: " + reason);
    end();
    beNewMember();
    start();
  }

  /** As a real node is one: it knows its id, its ring and its peers, and nothing else. */
  private void beNewMember() {
    disk.lose();
    self = new Peer(self.id(), endpoint, context.random().word());
  }

  private void end() {
    context.simulation().kill(self.id());
    instanceEnded();
  }

  private void instanceEnded() {
    instance = Optional.empty();
    disk.crash(chance);
  }

  // ---- what is done to it

  /** The process ends at once, and its connections are reset. */
  public void kill() {
    if (isUp()) {
      end();
    }
    isTrying = false;
  }

  /** Its machine goes, and no other node is told. */
  public void vanish() {
    if (isUp()) {
      context.simulation().vanish(self.id());
      instanceEnded();
    }
    isTrying = false;
  }

  /**
   * Nothing is left on the disk of a process that is down.
   *
   * @param keepsId whether it comes back under the id that it was configured with, if without a
   *     memory; or as a stranger at the same address
   */
  public void loseDisk(boolean keepsId) {
    disk.lose();
    Id id = keepsId ? self.id() : context.random().id();
    self = new Peer(id, endpoint, context.random().word());
    ringOnDisk = Optional.empty();
    remembered = new RememberedPeers();
  }

  /** What is on its disk, but for the last few batches of records; the node may be running. */
  public DirectoryCopy copyWithout(int batches, List<ArcStatus> arcs) {
    return new DirectoryCopy(self, disk.copyWithout(batches), remembered.snapshot(), arcs);
  }

  /** An earlier copy takes the place of what is on the disk of a process that is down. */
  public void putBack(DirectoryCopy copy) {
    disk.putBack(copy.records());
    remembered = new RememberedPeers(copy.peers());
  }

  /** It does nothing for a while, as during a long collection of garbage. */
  public void pause(Duration duration) {
    if (isUp()) {
      context.simulation().pause(self.id(), duration);
      awakeFrom = Math.max(awakeFrom, context.simulation().now() + duration.toNanos());
    }
  }

  /** Ends in order. */
  public void leave() {
    isTrying = false;
    isLeaving = isUp();
    node().ifPresent(node -> node.leave(() -> later(Duration.ZERO, node, this::end)));
  }

  /** Leaves for good, and takes its disk along; but not if the others cannot do without it. */
  public void drain() {
    isLeaving = isUp();
    node()
        .ifPresent(node -> node.drain(result -> later(Duration.ZERO, node, () -> drained(result))));
  }

  private void drained(Result<Integer> result) {
    context.log().add(this + " was to leave for good: " + result);
    isLeaving = false;
    if (result instanceof Result.Ok<Integer> left) {
      end();
      if (left.value() == 0) {
        loseDisk(false);
      }
    }
  }

  // ---- what it is

  /** Whether a node runs in it. */
  public boolean isUp() {
    return instance.isPresent();
  }

  /** Whether it should be in the ring, or on its way, and is not yet. */
  boolean isTrying() {
    return isTrying;
  }

  /** The node that runs in it; empty while it is down. */
  public Optional<N> node() {
    return instance.map(present -> present.node);
  }

  /** Its disk, to be made slow or full. */
  public SimulatedDisk disk() {
    return disk;
  }

  /** Whether it is up and can be asked for something now. */
  public boolean isAwake() {
    return isUp() && context.simulation().now() > awakeFrom;
  }

  /** Whether it is up, and on its way out. */
  public boolean isLeaving() {
    return isUp() && isLeaving;
  }

  /** Whether its node is in the ring. */
  public boolean isActive() {
    return node().filter(node -> node.ring().isActive()).isPresent();
  }

  boolean knowsItsRing() {
    return ringOnDisk.isPresent();
  }

  /** The node that it is, or was last. */
  public Peer self() {
    return self;
  }

  /** Which of the processes it is, from 0 on. */
  public int number() {
    return number;
  }

  /** How often it was not let in so far. */
  int failedJoins() {
    return failedJoins;
  }

  @Override
  public String toString() {
    return "node " + number + " (" + self.id().brief() + ")";
  }

  /** The stack, with its invariants checked after its steps. */
  private final class Instance implements Inbound {
    private final N node;
    private final int stepsPerCheck = CheckLevel.stepsPerCheck(context.simulation().seed());
    private long checkedAt;
    private int stepsNow;
    private long steps;

    Instance(World world) {
      World checked = new CheckedWorld(world, this::check);
      Peer present = self;
      node =
          factory.assemble(
              context.filter().around(present, checked, () -> this), present, remembered, disk);
    }

    private void check() {
      if (steps % stepsPerCheck == 0) {
        node.checkInvariants();
      }
      long now = context.simulation().now();
      stepsNow = now == checkedAt ? stepsNow + 1 : 1;
      checkedAt = now;
      if (stepsNow > MAX_STEPS_PER_INSTANT) {
        throw new IllegalStateException(self + " does one thing after the other in no time");
      }
      steps++;
      if (steps > MAX_STEPS) {
        throw new IllegalStateException(self + " is in a storm of messages: step " + steps);
      }
    }

    @Override
    public void received(Peer from, Message message) {
      node.received(from, message);
      check();
    }

    @Override
    public void unreachable(Peer peer, String reason) {
      node.unreachable(peer, reason);
      check();
    }

    @Override
    public void contactFailed(Endpoint contact, String reason) {
      node.contactFailed(contact, reason);
      check();
    }
  }
}
