package io.kringle.sim.explore;

import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.sim.Machine;
import io.kringle.sim.RunContext;
import io.kringle.sim.StepChecker;
import io.kringle.sim.overlay.LookupHistory;
import io.kringle.sim.overlay.OverlayNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Simulates a process whose node has only the ring and routing layers. It has a fixed address, and
 * a supervisor that restarts the node after a failed join. Its disk holds the id, the ring id and
 * the remembered peers, and on half of the machines the incarnation.
 */
final class OverlayProcess implements Machine {
  private static final Duration MIN_RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(5);

  private final RunContext context;
  private final LookupHistory lookups;
  private final int number;
  private final Endpoint endpoint;
  private final boolean keepsIncarnation;
  private final List<Endpoint> seeds;

  private final Consumer<OverlayProcess> joined;
  private Peer self;
  private Optional<Id> ringOnDisk = Optional.empty();
  private RememberedPeers remembered = new RememberedPeers();
  private Optional<OverlayNode> instance = Optional.empty();
  private boolean isTrying;
  private int failedJoins;

  /** The end of the latest pause. */
  private long awakeFrom;

  /** Creates a stopped process. {@code joined} is called each time the node enters the ring. */
  OverlayProcess(
      RunContext context,
      LookupHistory lookups,
      int number,
      List<Endpoint> seeds,
      Consumer<OverlayProcess> joined) {
    this.context = context;
    this.lookups = lookups;
    this.number = number;

    this.seeds = List.copyOf(seeds);
    this.joined = joined;
    this.keepsIncarnation = context.random().chance(0.5);
    Id id = context.random().id();
    this.endpoint = endpoint(number);
    this.self = new Peer(id, endpoint, context.random().word());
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

    if (!keepsIncarnation) {
      self = new Peer(self.id(), endpoint, context.random().word());
    }
    remembered = new RememberedPeers(remembered.snapshot());
    context.log(this + (ringOnDisk.isPresent() ? " returns" : " starts"));
    begin(node -> enter(node, result -> entered(node, result)));
  }

  private void enter(OverlayNode node, Consumer<Result<Id>> done) {
    if (ringOnDisk.isPresent()) {
      node.resume(ringOnDisk.get(), seeds, done);
    } else {
      node.join(seeds, done);
    }
  }

  private void begin(Consumer<OverlayNode> enter) {
    isTrying = true;

    awakeFrom = -1;
    StepChecker steps = new StepChecker(context.simulation(), self);
    context
        .simulation()
        .start(
            self,
            world -> {
              OverlayNode node =
                  new OverlayNode(
                      context.filter().around(self, steps.around(world), () -> steps),
                      context.codec(),
                      self,
                      remembered,
                      SecureRoutingConfig.NONE,
                      lookups.handlerAt(self));
              instance = Optional.of(node);

              Inbound checked = steps.around(node, node::checkInvariants);
              enter.accept(node);
              return checked;
            });
  }

  private void entered(OverlayNode node, Result<Id> result) {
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

  private void later(Duration delay, OverlayNode owner, Runnable task) {
    context.after(
        delay,
        () -> {
          if (runs(owner)) {
            task.run();
          }
        });
  }

  private void end() {
    context.simulation().kill(self.id());
    instance = Optional.empty();
  }

  @Override
  public void kill() {
    if (isUp()) {
      end();
    }
    isTrying = false;
  }

  @Override
  public void vanish() {
    if (isUp()) {
      context.simulation().vanish(self.id());
      instance = Optional.empty();
    }
    isTrying = false;
  }

  @Override
  public void loseDisk(boolean keepsId) {

    Id id = keepsId ? self.id() : context.random().id();
    self = new Peer(id, endpoint, context.random().word());
    ringOnDisk = Optional.empty();
    remembered = new RememberedPeers();
  }

  @Override
  public void pause(Duration duration) {
    if (isUp()) {
      context.simulation().pause(self.id(), duration);
      awakeFrom = Math.max(awakeFrom, context.now() + duration.toNanos());
    }
  }

  @Override
  public void stop() {
    isTrying = false;

    node().ifPresent(node -> node.leave(() -> later(Duration.ZERO, node, this::end)));
  }

  @Override
  public void drain() {
    node().ifPresent(node -> node.leave(() -> later(Duration.ZERO, node, this::drained)));
  }

  private void drained() {
    context.log(this + " has left");
    end();
    if (self.incarnation() % 2 == 0) {
      move();
    } else {
      loseDisk(false);
    }
  }

  /** Returns at once with another id, but with its ring and peers, as in {@code rebalance}. */
  private void move() {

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
  Optional<OverlayNode> node() {
    return instance;
  }

  /** Returns the node of a process that must be running. */
  OverlayNode runningNode() {
    return node().orElseThrow();
  }

  /** Returns whether this node is still running, that is, the process has not stopped since. */
  private boolean runs(OverlayNode node) {
    return node().filter(node::equals).isPresent();
  }

  @Override
  public boolean isAwake() {
    return isUp() && context.now() > awakeFrom;
  }

  @Override
  public boolean isActive() {
    return node().filter(node -> node.ring().isActive()).isPresent();
  }

  boolean knowsItsRing() {
    return ringOnDisk.isPresent();
  }

  @Override
  public Peer self() {
    return self;
  }

  /** Returns the index of the process in its cluster. */
  int number() {
    return number;
  }

  int failedJoins() {
    return failedJoins;
  }

  @Override
  public String toString() {
    return "node " + number + " (" + self.id().brief() + ")";
  }
}
