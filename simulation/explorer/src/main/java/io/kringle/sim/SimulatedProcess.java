package io.kringle.sim;

import io.kringle.common.Result;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Simulates an operating-system process that runs a node. It has a fixed address, a disk that
 * survives restarts, and a supervisor that restarts the node after a failed join.
 *
 * <p>The disk holds the id, the incarnation, the ring id, the remembered peers and the records. If
 * the records are not persisted, each start has a new incarnation.
 *
 * @param <N> the type of the node
 */
public final class SimulatedProcess<N extends NodeUnderTest> implements Machine {
  private static final Duration MIN_RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(5);

  private final RunContext context;
  private final NodeFactory<N> factory;
  private final int number;
  private final Endpoint endpoint;
  private final boolean keepsRecords;
  private final List<Endpoint> seeds;
  private final SimulatedDisk disk = new SimulatedDisk();

  /** Decides which of the last writes survive a crash. */
  private final SplittableRandom chance;

  private final Consumer<SimulatedProcess<N>> joined;
  private Peer self;
  private Optional<Id> ringOnDisk = Optional.empty();
  private RememberedPeers remembered = new RememberedPeers();
  private Optional<N> instance = Optional.empty();
  private boolean isTrying;
  private boolean isLeaving;
  private int failedJoins;

  /** The end of the latest pause. */
  private long awakeFrom;

  /** Creates a stopped process. {@code joined} is called each time the node enters the ring. */
  SimulatedProcess(
      RunContext context,
      NodeFactory<N> factory,
      int number,
      boolean isClient,
      List<Endpoint> seeds,
      Consumer<SimulatedProcess<N>> joined) {
    this.context = context;
    this.factory = factory;
    this.number = number;

    this.seeds = List.copyOf(seeds);
    this.joined = joined;
    this.keepsRecords = factory.keepsRecords();
    Id id = context.random().id();
    this.endpoint = isClient ? Endpoint.ofClient(id) : endpoint(number);
    this.self = new Peer(id, endpoint, context.random().word());
    this.chance = new SplittableRandom(self.incarnation());
    disk.drawCacheMisses(context.simulation().seed(), number);
  }

  static Endpoint endpoint(int number) {
    return new Endpoint("node-" + number, 7400);
  }

  void create(Id ringId) {
    begin(node -> node.create(ringId));
    ringOnDisk = Optional.of(ringId);
    isTrying = false;
  }

  void start() {
    if (disk.isLogDamaged()) {
      damagedLogFound();
    }
    if (!keepsRecords || self.isClient()) {
      self = new Peer(self.id(), endpoint, context.random().word());
    }
    remembered = new RememberedPeers(remembered.snapshot());
    context.log(this + (ringOnDisk.isPresent() ? " returns" : " starts"));
    begin(node -> enter(node, result -> entered(node, result)));
  }

  /** Decides as a real node does, by {@link io.kringle.replication.protocol.Redundancy}. */
  private void damagedLogFound() {
    if (factory.isReplaceable(self, disk)) {
      context.log(this + " has a damaged log, and starts as a new member");
      beNewMember();
    } else {
      context.log(
          this + " has a damaged write-ahead log, and discards the writes after the damage");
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
    awakeFrom = -1;
    StepChecker steps = new StepChecker(context.simulation(), self);
    context
        .simulation()
        .start(
            self,
            world -> {
              N node =
                  factory.assemble(
                      context.filter().around(self, steps.around(world), () -> steps),
                      self,
                      remembered,
                      disk);
              instance = Optional.of(node);
              node.onOutdated(reason -> later(Duration.ZERO, node, () -> becomeNewMember(reason)));
              Inbound checked = steps.around(node, node::checkInvariants);
              enter.accept(node);
              return checked;
            });
  }

  private void entered(N node, Result<Id> result) {
    if (!runs(node)) {
      return;
    }
    if (result instanceof Result.Ok<Id> ok) {
      ringOnDisk = Optional.of(ok.value());
      isTrying = false;
      context.log(this + " is active");
      joined.accept(this);
    } else if (isTrying && result instanceof Result.Failed<Id> failed) {
      failedJoins++;
      context.log(this + " failed to join: " + failed.failure());
      later(Duration.ZERO, node, this::end);
      Duration pause = context.random().between(MIN_RESTART_DELAY, MAX_RESTART_DELAY);
      context.after(pause, this::startIfWanted);
    }
  }

  /** Starts the process, unless it is running or about to be restarted. */
  @Override
  public void startIfDown() {
    if (!isUp() && !isTrying) {
      start();
    }
  }

  /** Restarts the process for the supervisor, unless the machine went down meanwhile. */
  private void startIfWanted() {
    if (isTrying && !isUp()) {
      start();
    }
  }

  private void later(Duration delay, N owner, Runnable task) {
    context.after(
        delay,
        () -> {
          if (runs(owner)) {
            task.run();
          }
        });
  }

  private void becomeNewMember(String reason) {
    context.log(this + " restarts as a new member: " + reason);
    end();
    beNewMember();
    start();
  }

  /** Keeps only the id, the ring id and the peers, as a real node does. */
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

  /** Kills the process, which resets its connections. */
  @Override
  public void kill() {
    if (isUp()) {
      end();
    }
    isTrying = false;
  }

  /** Stops the process as a power cut does, without notice to its peers. */
  @Override
  public void vanish() {
    if (isUp()) {
      context.simulation().vanish(self.id());
      instanceEnded();
    }
    isTrying = false;
  }

  /**
   * Erases the disk of a stopped process.
   *
   * @param keepsId whether the node returns with its configured id, or with a new id at the same
   *     address
   */
  @Override
  public void loseDisk(boolean keepsId) {
    disk.lose();
    Id id = keepsId ? self.id() : context.random().id();
    self = new Peer(id, endpoint, context.random().word());
    ringOnDisk = Optional.empty();
    remembered = new RememberedPeers();
  }

  /** Copies the disk without the last {@code batches}. The node may be running. */
  public DirectoryCopy copyWithout(int batches, List<ArcStatus> arcs) {
    return new DirectoryCopy(self, disk.copyWithout(batches), remembered.snapshot(), arcs);
  }

  /** Replaces the disk of a stopped process with an earlier copy. */
  public void putBack(DirectoryCopy copy) {
    disk.putBack(copy.records());
    remembered = new RememberedPeers(copy.peers());
  }

  /** Pauses the process, as a long garbage collection does. */
  @Override
  public void pause(Duration duration) {
    if (isUp()) {
      context.simulation().pause(self.id(), duration);
      awakeFrom = Math.max(awakeFrom, context.now() + duration.toNanos());
    }
  }

  /** Stops the process gracefully. */
  @Override
  public void stop() {
    isTrying = false;
    isLeaving = isUp();
    node().ifPresent(node -> node.leave(() -> later(Duration.ZERO, node, this::end)));
  }

  /** Leaves the ring permanently and erases the disk, unless the other nodes need this one. */
  @Override
  public void drain() {
    isLeaving = isUp();
    node()
        .ifPresent(node -> node.drain(result -> later(Duration.ZERO, node, () -> drained(result))));
  }

  private void drained(Result<Integer> result) {
    context.log(this + " finished draining: " + result);
    isLeaving = false;
    if (result instanceof Result.Ok<Integer> left) {
      end();
      if (left.value() == 0 && self.incarnation() % 2 == 0) {
        move();
      } else if (left.value() == 0) {
        loseDisk(false);
      }
    }
  }

  /** Returns at once with another id, but with its ring and peers, as in {@code rebalance}. */
  private void move() {
    disk.lose();
    self = new Peer(context.random().id(), endpoint, context.random().word());
    context.log(this + " has moved");
    start();
  }

  @Override
  public boolean isUp() {
    return instance.isPresent();
  }

  /** Returns whether the process is trying to join the ring. */
  boolean isTrying() {
    return isTrying;
  }

  /** Returns the node, or empty while the process is down. */
  public Optional<N> node() {
    return instance;
  }

  /** Returns the node of a process that must be running. */
  public N runningNode() {
    return node().orElseThrow();
  }

  /** Returns whether this node is still running, that is, the process has not stopped since. */
  public boolean runs(N node) {
    return node().filter(node::equals).isPresent();
  }

  public SimulatedDisk disk() {
    return disk;
  }

  /** Returns whether the process is running and not paused. */
  @Override
  public boolean isAwake() {
    return isUp() && context.now() > awakeFrom;
  }

  /** Returns whether the process is stopping or draining. */
  public boolean isLeaving() {
    return isUp() && isLeaving;
  }

  /** Returns whether the node is in the ring. */
  @Override
  public boolean isActive() {
    return node().filter(node -> node.ring().isActive()).isPresent();
  }

  boolean knowsItsRing() {
    return ringOnDisk.isPresent();
  }

  /** Returns the current or latest identity of the node. */
  @Override
  public Peer self() {
    return self;
  }

  /** Returns the index of the process in its cluster. */
  public int number() {
    return number;
  }

  int failedJoins() {
    return failedJoins;
  }

  @Override
  public String toString() {
    return (self.isClient() ? "client " : "node ") + number + " (" + self.id().brief() + ")";
  }
}
