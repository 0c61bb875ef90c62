package io.kringle.ring;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A world that records what is sent; its time passes when a test says so. */
public final class RecordingWorld implements World {
  /** What a node did: sent to a peer, or contacted an endpoint. */
  record Sent(Endpoint to, Message message) {}

  private record Task(long at, long order, Runnable action) {}

  private final RandomGenerator random = new SplittableRandom(1);
  private final List<Task> tasks = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private final List<Event> reported = new ArrayList<>();
  private final Map<Endpoint, List<Endpoint>> names = new HashMap<>();
  private long now;
  private long order;
  private Links links = Links.NONE;

  /** Replaces the connections that the node sees. */
  public void setLinks(Links shown) {
    links = shown;
  }

  @Override
  public Links links() {
    return links;
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long clock() {
    return now;
  }

  @Override
  public long wallClock() {
    return now / 1_000_000;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Timer after(Duration delay, Runnable action) {
    Task task = new Task(now + delay.toNanos(), order++, action);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  @Override
  public boolean send(Peer to, Message message) {
    sent.add(new Sent(to.endpoint(), message));
    return true;
  }

  @Override
  public void contact(Endpoint to, Message message) {
    sent.add(new Sent(to, message));
  }

  @Override
  public void report(Event event) {
    reported.add(event);
  }

  /** Sets the addresses of a name, which a lookup returns after a millisecond. */
  public void publish(Endpoint name, Endpoint... addresses) {
    names.put(name, List.of(addresses));
  }

  @Override
  public HostResolver resolver() {
    return new HostResolver() {
      @Override
      public boolean isName(Endpoint endpoint) {
        return names.containsKey(endpoint);
      }

      @Override
      public void resolve(Endpoint name, Consumer<Result<List<Endpoint>>> done) {
        List<Endpoint> addresses = names.get(name);
        Result<List<Endpoint>> answer =
            addresses.isEmpty()
                ? Result.failed(Failure.Kind.UNAVAILABLE, "no address")
                : Result.ok(addresses);
        after(Duration.ofMillis(1), () -> done.accept(answer));
      }
    };
  }

  /** What an operator could read, of one kind. */
  public List<Event> reported(String name) {
    return reported.stream().filter(event -> event.name().equals(name)).toList();
  }

  /** Lets time pass, and timers run. */
  public void pass(Duration duration) {
    long end = now + duration.toNanos();
    while (true) {
      Task next =
          tasks.stream()
              .min(Comparator.comparingLong(Task::at).thenComparingLong(Task::order))
              .orElse(null);
      if (next == null || next.at() > end) {
        now = end;
        return;
      }
      tasks.remove(next);
      now = next.at();
      next.action().run();
    }
  }

  /** What was sent to {@code to} since the last call that took it, and is of this type. */
  public <M extends Message> List<M> take(Peer to, Class<M> type) {
    List<M> taken = new ArrayList<>();
    sent.removeIf(it ->
        it.to().equals(to.endpoint())
            && type.isInstance(it.message())
            && taken.add(type.cast(it.message())));
    return taken;
  }

  /** How many timers wait. */
  public int timers() {
    return tasks.size();
  }
}
