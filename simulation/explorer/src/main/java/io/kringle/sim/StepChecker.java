package io.kringle.sim;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.testkit.CheckedWorld;
import io.kringle.testkit.Simulation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks a simulated node's invariants after the events it handles, and detects endless loops. */
public final class StepChecker implements Inbound {
  private static final int MAX_STEPS_PER_INSTANT = 100_000;

  /** An instance normally takes tens of thousands of steps. More indicates a message storm. */
  private static final long MAX_STEPS = 5_000_000;

  private final Simulation simulation;
  private final Peer self;
  private final int stepsPerCheck;
  private @Nullable Inbound node;
  private Runnable invariants = () -> {};
  private long checkedAt;
  private int stepsNow;
  private long steps;

  /** Creates the checker of a node that is not assembled yet. */
  public StepChecker(Simulation simulation, Peer self) {
    this.simulation = simulation;
    this.self = self;
    stepsPerCheck = CheckLevel.stepsPerCheck(simulation.seed());
  }

  /** Returns a world whose timers are checked. */
  public World around(World world) {
    return new CheckedWorld(world, this::check);
  }

  /**
   * Returns a receiver whose messages are checked. {@code check} throws if an invariant is broken.
   */
  public Inbound around(Inbound assembled, Runnable check) {
    node = assembled;
    invariants = check;
    return this;
  }

  private void check() {
    if (steps % stepsPerCheck == 0) {
      invariants.run();
    }
    long now = simulation.now();
    stepsNow = now == checkedAt ? stepsNow + 1 : 1;
    checkedAt = now;
    if (stepsNow > MAX_STEPS_PER_INSTANT) {
      throw new IllegalStateException(self + " is in a busy loop: virtual time does not advance");
    }
    if (++steps > MAX_STEPS) {
      throw new IllegalStateException(
          self + " has handled " + steps + " events, and does not stop");
    }
  }

  private Inbound node() {
    return Objects.requireNonNull(node);
  }

  @Override
  public void received(Peer from, Message message) {
    node().received(from, message);
    check();
  }

  @Override
  public void declined(Peer member, List<Message> unsent) {
    node().declined(member, unsent);
    check();
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    node().unreachable(peer, reason);
    check();
  }

  @Override
  public void tunnelFailed(Peer peer, String reason) {
    node().tunnelFailed(peer, reason);
    check();
  }

  @Override
  public void contactFailed(Endpoint contact, String reason) {
    node().contactFailed(contact, reason);
    check();
  }
}
