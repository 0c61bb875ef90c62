package io.kringle.testkit;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Endpoint;
import io.kringle.ring.HostResolver;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Simulates a name service. An endpoint is a name once it is published, and else an address. */
public final class SimulatedDns {
  private static final long FAST = Duration.ofMillis(20).toNanos();
  private static final long SLOW = Duration.ofSeconds(3).toNanos();
  private static final long MAX_STALENESS = Duration.ofSeconds(10).toNanos();

  /** Each kind of bad answer is one in this many. */
  private static final int ONE_IN = 6;

  private final LongSupplier now;
  private final RandomGenerator random;
  private final Map<Endpoint, Function<Peer, List<Endpoint>>> names = new LinkedHashMap<>();

  private record Answer(List<Endpoint> addresses, long at) {}

  SimulatedDns(LongSupplier now, long seed) {
    this.now = now;
    random = new SplittableRandom(seed).split();
  }

  /** Publishes a name whose answers depend on the node that asks. Some of them arrive late. */
  public void publish(Endpoint name, Function<Peer, List<Endpoint>> answers) {
    names.put(name, answers);
  }

  /** Publishes a name with faults: some answers are empty, partial, or up to ten seconds old. */
  public void publishUnreliably(Endpoint name, Supplier<List<Endpoint>> addresses) {
    Answer[] cached = {new Answer(List.of(), now.getAsLong())};
    publish(
        name,
        asker -> {
          boolean isStale = random.nextInt(ONE_IN) == 0;
          if (!isStale || now.getAsLong() - cached[0].at() > MAX_STALENESS) {
            cached[0] = new Answer(addresses.get(), now.getAsLong());
          }
          return switch (random.nextInt(ONE_IN)) {
            case 0 -> List.of();
            case 1 -> cached[0].addresses().stream().filter(any -> random.nextBoolean()).toList();
            default -> cached[0].addresses();
          };
        });
  }

  HostResolver resolver(Peer asker, World world) {
    return new HostResolver() {
      @Override
      public boolean isName(Endpoint endpoint) {
        return names.containsKey(endpoint);
      }

      @Override
      public void resolve(Endpoint name, Consumer<Result<List<Endpoint>>> done) {
        List<Endpoint> addresses = names.getOrDefault(name, any -> List.of()).apply(asker);
        Result<List<Endpoint>> answer =
            addresses.isEmpty()
                ? Result.failed(
                    Failure.Kind.UNAVAILABLE, "the name " + name.host() + " has no address")
                : Result.ok(addresses);
        long delay = random.nextLong(random.nextInt(ONE_IN) == 0 ? SLOW : FAST);
        world.after(Duration.ofNanos(delay), () -> done.accept(answer));
      }
    };
  }
}
