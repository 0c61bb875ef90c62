package io.kringle.routing;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.HostResolver;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.TimeOfDay;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Lets protocols send to any node, by passing their messages through the {@link MessageRelay}. */
final class RelayingWorld implements World {
  private final World world;
  private final BiPredicate<Peer, Message> sender;

  RelayingWorld(World world, BiPredicate<Peer, Message> sender) {
    this.world = world;
    this.sender = sender;
  }

  @Override
  public boolean send(Peer to, Message message) {
    return sender.test(to, message);
  }

  @Override
  public void contact(Endpoint to, Message message) {
    world.contact(to, message);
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
  public HostResolver resolver() {
    return world.resolver();
  }

  @Override
  public Links links() {
    return world.links();
  }
}
