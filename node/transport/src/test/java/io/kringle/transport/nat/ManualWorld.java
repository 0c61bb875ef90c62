package io.kringle.transport.nat;

import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** A world in virtual time, whose test reads the sent messages and plays the peers. */
final class ManualWorld implements World {
  private record Sent(Endpoint to, Message message) {}

  private final Simulation time = new Simulation(1, UnaryOperator.identity());
  private final RandomGenerator random = new SplittableRandom(1);
  private final List<Sent> sent = new ArrayList<>();

  void pass(Duration duration) {
    time.run(duration);
  }

  /** Removes and returns the messages of a type that were sent to a peer. */
  <M extends Message> List<M> take(Peer to, Class<M> type) {
    List<Sent> taken =
        sent.stream()
            .filter(s -> s.to().equals(to.endpoint()) && type.isInstance(s.message()))
            .toList();
    sent.removeAll(taken);
    return taken.stream().map(s -> type.cast(s.message())).toList();
  }

  @Override
  public long now() {
    return time.now();
  }

  @Override
  public long clock() {
    return time.now();
  }

  @Override
  public long wallClock() {
    return time.now() / 1_000_000;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    time.at(
        delay,
        () -> {
          if (!cancelled.get()) {
            task.run();
          }
        });
    return () -> cancelled.set(true);
  }

  @Override
  public boolean send(Peer to, Message message) {
    contact(to.endpoint(), message);
    return true;
  }

  @Override
  public void contact(Endpoint to, Message message) {
    sent.add(new Sent(to, message));
  }
}
