package io.kringle.replication.service;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Passes each timer of a world through a guard when it fires. */
record GuardedWorld(World world, Consumer<Runnable> guard) implements World {
  @Override
  public Timer after(Duration delay, Runnable task) {
    return world.after(delay, () -> guard.accept(task));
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
  public RandomGenerator random() {
    return world.random();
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
  public void contain(String where, RuntimeException fault) {
    world.contain(where, fault);
  }

  @Override
  public long maxHeapBytes() {
    return world.maxHeapBytes();
  }

  @Override
  public Links links() {
    return world.links();
  }
}
