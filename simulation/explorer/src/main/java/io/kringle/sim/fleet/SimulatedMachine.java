package io.kringle.sim.fleet;

import io.kringle.Kringle;
import io.kringle.node.NodeStack;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.ring.Peer;
import io.kringle.sim.Machine;
import io.kringle.sim.RunContext;
import io.kringle.spi.MoveService;
import io.kringle.storage.memory.SimulatedDisk;
import io.kringle.testing.DirectoryBackup;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A machine or pod of a {@link SimulatedRing}, with a supervisor that restarts its process. */
public final class SimulatedMachine implements Machine {
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MOVE_POLL_INTERVAL = Duration.ofSeconds(1);

  /** The number of leading digits of its id that a node can change. */
  private static final int MOVABLE_DIGITS = 8;

  private final RunContext context;
  private final Host host;
  private final int number;
  private final boolean isClient;
  Volume volume = new Volume();

  /** Whether the node belongs to the ring, dead or alive, and was not told to leave. */
  boolean isCounted;

  boolean isRetired;

  /** The time before which the supervisor restarts no process. */
  private long restartNanos;

  /** Whether the supervisor restarts the process when it has ended. */
  private boolean isEnabled = true;

  private Optional<Application> process = Optional.empty();
  private boolean isLeaving;

  /** A stop cannot be cancelled, unlike a departure or a move. */
  private boolean isStopping;

  private long awakeNanos;

  /** Runs the processes of machines. */
  interface Host {
    SimulatedRing<Kringle> ring();

    void restart(SimulatedMachine machine);
  }

  SimulatedMachine(RunContext context, Host host, int number, boolean isClient) {
    this.context = context;
    this.host = host;
    this.number = number;
    this.isClient = isClient;
  }

  /** Returns the number of the node in the simulated ring. */
  public int number() {
    return number;
  }

  public boolean isClient() {
    return isClient;
  }

  /** Returns the process, if it runs. */
  public Optional<Application> running() {
    return process.filter(Application::isRunning);
  }

  Optional<Application> caller() {
    return running().filter(node -> node.isStarted && isAwake());
  }

  Application created(Kringle node) {
    process.ifPresent(Application::end);
    process = Optional.of(new Application(this, node, volume));
    isLeaving = false;
    isStopping = false;
    awakeNanos = -1;
    return process.get();
  }

  /** Restarts a process that has been down for {@code delay}, unless it was told to end. */
  void supervise(Duration delay) {
    if (isUp()) {
      restartNanos = context.now() + delay.toNanos();
    } else if (isEnabled && context.now() >= restartNanos) {
      context.log("the supervisor restarts " + this);
      host.restart(this);
    }
  }

  /** Keeps the supervisor from restarting the process. */
  public void disable() {
    isEnabled = false;
  }

  /** Returns the layers of the running node, which must only be read. */
  public NodeStack stack() {
    return RingInspector.stack(host.ring(), number);
  }

  /** Returns the storage of the running member, which must only be read. */
  public ArcStorage storage() {
    return RingInspector.storage(host.ring(), number);
  }

  /** Returns the arcs that the running member stores. */
  public List<ArcStatus> arcs() {
    return RingInspector.arcs(host.ring(), number);
  }

  public SimulatedDisk disk() {
    return RingInspector.disk(host.ring(), number);
  }

  /**
   * Copies the data directory of the running member, without its last {@code batches} of writes.
   */
  public DirectoryBackup copyWithout(int batches) {
    return new DirectoryBackup(host.ring(), number, batches);
  }

  @Override
  public Peer self() {
    return RingInspector.self(host.ring(), number);
  }

  @Override
  public boolean isUp() {
    return host.ring().isUp(number);
  }

  @Override
  public boolean isAwake() {
    return isUp() && context.now() > awakeNanos;
  }

  @Override
  public boolean isActive() {
    return isUp() && stack().ring().isActive();
  }

  /** Returns whether the process runs, and its start has succeeded. */
  public boolean hasJoined() {
    var joined = host.ring().joined(number).toCompletableFuture();
    return isUp() && joined.isDone() && !joined.isCompletedExceptionally();
  }

  /** Returns whether the node is stopping, leaving the ring, or moving to another id. */
  public boolean isLeaving() {
    return isUp() && isLeaving;
  }

  @Override
  public void startIfDown() {
    isEnabled = true;
    if (!isUp()) {
      context.log(this + " starts");
      host.restart(this);
    }
  }

  @Override
  public void kill() {
    disable();
    if (isUp()) {
      host.ring().crash(number);
    }
  }

  /** Kills the running process, which the supervisor restarts after a time. */
  public void killFor(Duration downtime) {
    host.ring().crash(number);
    restartNanos = context.now() + downtime.toNanos();
  }

  @Override
  public void vanish() {
    disable();
    if (isUp()) {
      host.ring().vanish(number);
    }
  }

  @Override
  public void pause(Duration duration) {
    if (isUp()) {
      host.ring().pause(number, duration);
      awakeNanos = Math.max(awakeNanos, context.now() + duration.toNanos());
    }
  }

  @Override
  public void stop() {
    disable();
    isLeaving = true;
    isStopping = true;
    running()
        .ifPresent(node -> {
          var _ = node.kringle().stop();
        });
  }

  /** Notes that an operator has asked the running node to leave. */
  public void noteLeaving() {
    isLeaving = true;
  }

  /** Half of the nodes leave for good, and the others return at once with another id. */
  @Override
  public void drain() {
    if (isLeaving || !hasJoined()) {
      return;
    }
    isLeaving = true;
    Application node = process.orElseThrow();
    if (context.random().chance(0.5)) {
      String id = node.kringle().id();
      String target =
          context.random().id().toString().substring(0, MOVABLE_DIGITS)
              + id.substring(MOVABLE_DIGITS);
      followMove(node, node.kringle().feature(MoveService.class).start(id, target, DRAIN_TIMEOUT));
    } else {
      var _ =
          node.kringle()
              .leave(false, DRAIN_TIMEOUT)
              .whenComplete((left, failure) -> {
                context.log(
                    this + (failure == null ? " has left" : " stays: " + failure.getMessage()));
                isLeaving = isStopping || !isEnabled;
                if (failure == null) {
                  eraseFiles();
                }
              });
    }
  }

  private void followMove(Application node, CompletionStage<MoveService.Status> request) {
    var _ =
        request.whenComplete((status, failure) -> {
          if (failure == null
              && (status.state() == MoveService.State.IDLE
                  || status.state() == MoveService.State.FAILED)) {
            context.log(
                "the move of %s has ended: %s %s".formatted(this, status.state(), status.detail()));
            isLeaving = isStopping || !isEnabled;
          } else if (node.isRunning()) {
            node.after(
                MOVE_POLL_INTERVAL,
                () ->
                    followMove(
                        node,
                        node.kringle().feature(MoveService.class).status(node.kringle().id())));
          }
        });
  }

  @Override
  public void loseDisk(boolean keepsId) {
    eraseFiles();
    if (keepsId) {
      host.ring().loseDisk(number);
    } else {
      host.ring().loseDiskAndId(number);
    }
  }

  void eraseFiles() {
    volume.erase();
    volume = new Volume();
  }

  @Override
  public String toString() {
    return (isClient ? "client" : "node") + number;
  }
}
