package io.kringle.ring;

import io.kringle.common.Timer;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Wraps a node's environment, and forwards every call that a subclass does not override. */
public class ForwardingWorld implements World {
  private final World world;

  /** Creates a world that forwards to the given one. */
  protected ForwardingWorld(World world) {
    this.world = world;
  }

  @Override
  public long now() {
    return world.now();
  }

  @Override
  public long clock() {
    return world.clock();
  }

  @Override
  public long wallClock() {
    return world.wallClock();
  }

  @Override
  public boolean isWallClockChecked() {
    return world.isWallClockChecked();
  }

  @Override
  public void monitorTimeOfDay(Consumer<TimeOfDay> monitor) {
    world.monitorTimeOfDay(monitor);
  }

  @Override
  public RandomGenerator random() {
    return world.random();
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    return world.after(delay, task);
  }

  @Override
  public boolean send(Peer to, Message message) {
    return world.send(to, message);
  }

  @Override
  public void contact(Endpoint to, Message message) {
    world.contact(to, message);
  }

  @Override
  public void report(Event event) {
    world.report(event);
  }

  @Override
  public long maxHeapBytes() {
    return world.maxHeapBytes();
  }

  @Override
  public HostResolver resolver() {
    return world.resolver();
  }

  @Override
  public Links links() {
    return world.links();
  }

  @Override
  public void contain(String where, RuntimeException fault) {
    world.contain(where, fault);
  }
}
