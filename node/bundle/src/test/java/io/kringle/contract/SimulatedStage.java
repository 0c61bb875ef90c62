package io.kringle.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.NonRetryableException;
import io.kringle.contract.Stage.Place;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs handlers in Java, on a simulated ring. */
final class SimulatedStage implements Stage {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int SERVERS = 5;

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(SERVERS).start();
  private final List<Integer> crashed = new ArrayList<>();
  private final Place place;

  SimulatedStage(Place place) {
    this.place = place;
  }

  @Override
  public App start(WorkKind kind, Limits limits, Function<String, Action> script) {
    // Without a handler. Several dead members could be the majority of an arc.
    crashed.forEach(ring::restart);
    crashed.clear();
    int index = place == Place.MEMBER ? ring.add() : ring.addClient();
    Kringle node = ring.get(ring.joined(index), LIMIT);
    AtomicBoolean isCancelled = new AtomicBoolean();
    kind.register(node, limits, job -> act(node, script.apply(job)), () -> isCancelled.set(true));
    ring.await(ring::isWhole, LIMIT);
    ring.run(Duration.ofSeconds(1));
    return new App() {
      @Override
      public void kill() {
        ring.crash(index);
        if (place == Place.MEMBER) {
          crashed.add(index);
        }
      }

      @Override
      public void freeze() {
        ring.pause(index, Duration.ofMinutes(5));
      }

      @Override
      public void stop() {
        var _ = ring.stop(index);
      }

      @Override
      public boolean knowsOfCancellation() {
        return isCancelled.get();
      }
    };
  }

  private static void act(Kringle node, Action action) {
    switch (action) {
      case SUCCEED -> {}
      case FAIL -> throw new IllegalStateException("it fails");
      case FAIL_FOR_GOOD -> throw new NonRetryableException("it fails for good");
      case HANG -> node.clock().sleep(Duration.ofHours(1));
    }
  }

  @Override
  public Kringle caller() {
    return ring.node(0);
  }

  @Override
  public List<String> findings() {
    return IntStream.range(0, ring.size())
        .filter(ring::isUp)
        .mapToObj(node -> ring.get(ring.node(node).health(), LIMIT))
        .flatMap(health -> Stream.concat(health.actions().stream(), health.warnings().stream()))
        .toList();
  }

  @Override
  public Duration now() {
    return ring.now();
  }

  @Override
  public void await(BooleanSupplier condition) {
    Duration end = ring.now().plus(LIMIT);
    while (!condition.getAsBoolean()) {
      assertThat(ring.now()).as("the time of the wait").isLessThan(end);
      ring.run(Duration.ofMillis(100));
    }
  }

  @Override
  public void close() {
    ring.close();
  }
}
