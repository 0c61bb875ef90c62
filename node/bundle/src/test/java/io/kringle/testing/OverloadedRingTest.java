package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DetachedLease;
import io.kringle.Kringle;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.Lease;
import io.kringle.ScanOptions;
import io.kringle.Update;
import io.kringle.node.spi.ApiFailures;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Overloads a ring whose links carry a fixed number of messages per second, from a client. */
@Tag("long")
class OverloadedRingTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TICK = Duration.ofMillis(20);
  private static final List<String> COMMON =
      List.of("write", "get", "update", "transact", "cache_get", "lease_manage");

  private final List<Ended> ended = new ArrayList<>();
  private SimulatedRing<Kringle> ring;
  private Kringle client;
  private Duration timeout = TIMEOUT;
  private int calls;

  /** A call that has ended; {@code failure} is null after a success. */
  private record Ended(Duration at, Duration took, Kind failure) {}

  private void start(Duration storeTimeout) {
    ring =
        SimulatedRing.builder()
            .nodes(3)
            .set("store.timeout", storeTimeout.toMillis() + "ms")
            .inlineHandlers()
            .withoutLogs()
            .start();
    client = ring.get(ring.joined(ring.addClient()), LIMIT);
  }

  @AfterEach
  void close() {
    ring.close();
  }

  static List<String> commonLanes() {
    return COMMON;
  }

  static List<String> otherLanes() {
    return LaneOperations.ALL.keySet().stream().filter(lane -> !COMMON.contains(lane)).toList();
  }

  private void limitLinks(int messagesPerSecond) {
    ring.run(TIMEOUT);
    ring.simulation().network().limit(messagesPerSecond, message -> 1);
  }

  private void call(IntFunction<KringleFuture<?>> operation) {
    Duration begun = ring.now();
    operation
        .apply(calls++)
        .handle((value, thrown) ->
            ended.add(
                new Ended(
                    ring.now(),
                    ring.now().minus(begun),
                    thrown == null ? null : ApiFailures.of(thrown).kind())));
  }

  private Map<Kind, Long> failures() {
    return ended.stream()
        .filter(each -> each.failure() != null)
        .collect(Collectors.groupingBy(Ended::failure, Collectors.counting()));
  }

  private int open() {
    return calls - ended.size();
  }

  /** Returns the timely successes per second, and runs a task at each tick meanwhile. */
  private double goodput(int seconds, Runnable load) {
    int before = ended.size();
    for (int tick = 0; tick < 50 * seconds; tick++) {
      load.run();
      ring.run(TICK);
    }
    return ended.stream()
            .skip(before)
            .filter(each -> each.failure() == null && each.took().compareTo(timeout) <= 0)
            .count()
        / (double) seconds;
  }

  private Runnable keepOpen(int count, IntFunction<KringleFuture<?>> operation) {
    return () -> IntStream.range(open(), count).forEach(any -> call(operation));
  }

  private Runnable tenTimes(double capacity, IntFunction<KringleFuture<?>> operation) {
    return () -> IntStream.range(0, (int) capacity / 5).forEach(any -> call(operation));
  }

  /**
   * Returns the best throughput at several concurrencies: too few calls leave links idle, and too
   * many are repeated. Each round begins and ends idle, so it counts no work of another round.
   *
   * @param least the concurrency up to which it goes even if the throughput has stopped rising
   */
  private double capacity(IntFunction<KringleFuture<?>> operation, int least) {
    double best = 0;
    boolean isRising = true;
    for (int concurrency = 8; concurrency <= least || isRising; concurrency *= 2) {
      Duration begun = ring.now();
      int before = ended.size();
      goodput(2, keepOpen(concurrency, operation));
      while (open() > 0) {
        ring.run(TICK);
      }
      long served = ended.stream().skip(before).filter(each -> each.failure() == null).count();
      double throughput = served * 1e3 / ring.now().minus(begun).toMillis();
      isRising = throughput > 1.15 * best;
      best = Math.max(best, throughput);
    }
    return best;
  }

  @ParameterizedTest
  @MethodSource("commonLanes")
  void tenTimesTheCapacityKeepsGoodputAndLeases(String lane) {
    overload(lane);
  }

  @ParameterizedTest
  @MethodSource("otherLanes")
  void tenTimesTheCapacityKeepsGoodputAndLeasesInEveryOtherLane(String lane) {
    overload(lane);
  }

  @ParameterizedTest
  @ValueSource(strings = {"put", "putAll", "get", "getAll", "scan", "publish"})
  void burstOfLargeValuesIsServedOrRejectedAndLeasesSurvive(String kind) {
    start(TIMEOUT);
    byte[] large = new byte[900_000];
    ring.get(client.store().put("large", large), LIMIT);
    Lease lease = ring.get(client.leases().acquire("held", Duration.ofSeconds(3), LIMIT), LIMIT);
    ring.simulation()
        .network()
        .limit(10_000_000, message -> 100 + LaneOperations.payloadBytes(message));

    IntStream.range(0, 100)
        .forEach(any ->
            call(i ->
                switch (kind) {
                  case "put" -> client.store().put("large", large);
                  case "putAll" -> client.store().putAll(Map.of("large", large));
                  case "get" -> client.store().get("large");
                  case "getAll" -> client.store().getAll(List.of("large"));
                  case "scan" -> client.store().scan(ScanOptions.prefix("large"));
                  default -> client.topics().publish("large", new byte[400_000]);
                }));
    ring.run(TIMEOUT.multipliedBy(3));

    assertThat(open()).isZero();
    assertThat(failures().keySet()).isSubsetOf(Kind.OVERLOADED);
    assertThat(failures().getOrDefault(Kind.OVERLOADED, 0L)).isLessThan(90);
    assertThat(lease.isValid()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"put", "scan"})
  void steadyLoadOfLargeValuesOnVerySlowRingIsServedOrRejected(String kind) {
    start(TIMEOUT);
    byte[] large = new byte[900_000];
    ring.get(client.store().put("large", large), LIMIT);
    ring.simulation()
        .network()
        .limit(1_200_000, message -> 100 + LaneOperations.payloadBytes(message));

    IntFunction<KringleFuture<?>> operation =
        kind.equals("put")
            ? _ -> client.store().put("large", large)
            : _ -> client.store().scan(ScanOptions.prefix("large"));

    assertThat(goodput(12, keepOpen(16, operation))).isGreaterThan(0.9);
    assertThat(failures().keySet()).isSubsetOf(Kind.OVERLOADED);
  }

  /** An overload settles within two timeouts, so the small size shortens those of costly lanes. */
  private static Duration timeoutOf(String lane) {
    if (lane.matches("lease_acquire|listing|cache_(load|manage|put)|update")) {
      return Duration.ofSeconds(TestSize.of(2, 5));
    }
    return lane.matches("enqueue|queue_.*|saga_.*") ? TIMEOUT.multipliedBy(2) : TIMEOUT;
  }

  private void overload(String name) {
    timeout = timeoutOf(name);
    start(Collections.min(List.of(timeout, TIMEOUT)));
    IntFunction<KringleFuture<?>> operation = i -> LaneOperations.ALL.get(name).apply(client, i);
    LaneOperations.prepare(ring, name);
    Lease lease = ring.get(client.leases().acquire("held", Duration.ofSeconds(3), LIMIT), LIMIT);
    ring.get(operation.apply(-2), LIMIT);
    // A low capacity keeps the test cheap.
    limitLinks(
        name.matches("get|get_all|write.*|commit|cache_(get|inv.*)|lease_manage")
            ? 100
            : name.matches("cache_load|lease_acquire|watch") ? 400 : 200);
    if (name.matches("enqueue|publish|saga_start")) {
      // One message carries many of these calls.
      ring.simulation()
          .network()
          .limit(400, message -> 1 + LaneOperations.payloadBytes(message) / 500);
    }
    // Acquisitions and loads gain from batches only at a high concurrency.
    double capacity = capacity(operation, name.matches("lease_acquire|cache_load") ? 1_024 : 64);
    if (name.matches("publish|cache_load|saga_start")) {
      // Their batches grow with the window, which takes longer than those rounds last.
      goodput((int) timeout.toSeconds() * 2, tenTimes(capacity, operation));
      capacity = Math.max(capacity, goodput(16, tenTimes(capacity, operation)));
    }
    Runnable load = tenTimes(capacity, operation);

    goodput((int) timeout.toSeconds() * 2, load);
    Duration settled = ring.now();
    int seconds = timeout.equals(TIMEOUT) ? 4 : TestSize.of(3, 4);
    // The rate of these calls swings, or they complete in large batches, so a short period
    // misleads.
    double goodput =
        goodput(name.matches("publish|type entity|lease_manage|update") ? 16 : seconds, load);

    // The guide names these among its limits.
    assertThat(goodput)
        .isGreaterThan((name.matches("enqueue|saga_start|flood") ? 0.75 : 0.9) * capacity);
    assertThat(capacity).as("a capacity that is not too low").isGreaterThan(0.8 * goodput);
    assertThat(lease.isValid()).isTrue();
    assertThat(failures()).containsOnlyKeys(Kind.OVERLOADED);
    List<Duration> refusals =
        ended.stream()
            .filter(each -> each.failure() != null && each.at().compareTo(settled) > 0)
            .map(Ended::took)
            .sorted()
            .toList();
    assertThat(refusals.get(refusals.size() * 9 / 10)).isLessThanOrEqualTo(TICK);
    ring.run(timeout);
    assertThat(open()).isZero();
    ring.get(operation.apply(-1), Duration.ofSeconds(1));
  }

  @Test
  void aClientWithThousandsOfOpenCallsIsRefusedAndKeepsItsLeases() {
    start(TIMEOUT);
    Duration ttl = Duration.ofSeconds(3);
    Lease lease = ring.get(client.leases().acquire("held", ttl, LIMIT), LIMIT);
    DetachedLease detached =
        ring.get(client.leases().acquireDetached("other", "me", LIMIT, LIMIT), LIMIT);
    limitLinks(800);
    IntFunction<KringleFuture<?>> mixed =
        i ->
            i % 2 == 0
                ? client.store().put("key" + i, "value")
                : LaneOperations.transact(client, i);

    // More than kringle.max-calls.
    keepOpen(17_000, mixed).run();
    ring.get(client.leases().renew("other", detached.token()), ttl);
    for (int second = 0; second < TestSize.of(4, 8); second++) {
      keepOpen(12_000, mixed).run();
      ring.run(Duration.ofSeconds(1));
    }
    ring.run(TIMEOUT);

    assertThat(open()).isZero();
    assertThat(lease.isValid()).isTrue();
    assertThat(failures()).containsOnlyKeys(Kind.OVERLOADED);
  }

  @Test
  void aBurstThatCanBeServedWithinItsTimeoutIsNotRefused() {
    start(TIMEOUT);
    IntFunction<KringleFuture<?>> put = i -> client.store().put("key", "value");
    limitLinks(1_000);
    goodput(1, keepOpen(128, put));
    double capacity = goodput(8, keepOpen(128, put));
    ring.run(LIMIT);

    keepOpen((int) (3.5 * capacity), put).run();
    ring.run(TIMEOUT);

    assertThat(open()).isZero();
    assertThat(failures()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "transact"})
  void manyClientsTogetherKeepGoodputAndLeases(String lane) {
    start(TIMEOUT);
    List<Kringle> clients =
        IntStream.range(0, 16)
            .mapToObj(any -> ring.get(ring.joined(ring.addClient()), LIMIT))
            .toList();
    Lease lease = ring.get(client.leases().acquire("held", Duration.ofSeconds(10), LIMIT), LIMIT);
    IntFunction<KringleFuture<?>> operation =
        i -> LaneOperations.ALL.get(lane).apply(clients.get(i % clients.size()), i);
    ring.run(TIMEOUT);
    ring.simulation().network().limitReceivers(lane.equals("get") ? 300 : 1_000);
    goodput(1, keepOpen(64, operation));
    double capacity = goodput(2, keepOpen(64, operation));
    Runnable load = tenTimes(capacity, operation);

    goodput(5, load);

    assertThat(goodput(3, load)).isGreaterThan(0.9 * capacity);
    assertThat(lease.isValid()).isTrue();
    assertThat(failures()).containsOnlyKeys(Kind.OVERLOADED);
  }

  @Test
  void acquisitionsThatWaitForAHolderDoNotHoldUpOthers() {
    start(TIMEOUT);
    ring.get(client.leases().acquire("held", LIMIT, LIMIT), LIMIT);

    keepOpen(200, i -> client.leases().acquire("held", LIMIT, LIMIT)).run();

    ring.get(client.leases().acquire("free", LIMIT, LIMIT), Duration.ofSeconds(1));
    ring.run(TIMEOUT);
    assertThat(ended).isEmpty();
  }

  @Test
  void theWindowRecoversFromADelayThatNoQueueCauses() {
    start(TIMEOUT);
    Runnable load = keepOpen(64, i -> client.store().put("key" + i, "value"));
    ring.run(TIMEOUT);
    ring.get(client.store().put("key", "value"), LIMIT);
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, Duration.ofMillis(300)));

    goodput(10, load);

    assertThat(goodput(3, load)).isGreaterThan(90);
    assertThat(failures()).isEmpty();
  }

  @Test
  void aCancelledUpdateDoesNotRunItsFunction() {
    start(TIMEOUT);
    List<String> begun = new ArrayList<>();
    Function<String, KringleFuture<?>> update =
        name ->
            client
                .store()
                .updateText(
                    "key",
                    old -> {
                      begun.add(name);
                      return Update.set(name);
                    });
    var _ = update.apply("first");
    KringleFuture<?> cancelled = update.apply("cancelled");
    KringleFuture<?> last = update.apply("last");
    ring.run(Duration.ofMillis(1));

    cancelled.toCompletableFuture().cancel(false);

    ring.get(last, LIMIT);
    assertThat(begun).containsExactly("first", "last");
  }

  @Test
  void callsThatAreStuckAtOneLeaderDoNotHoldUpTheOthers() {
    start(TIMEOUT);
    ring.run(TIMEOUT);
    ring.partition(List.of(3), List.of(0));

    keepOpen(1_500, i -> client.store().get("key" + i)).run();
    ring.run(Duration.ofSeconds(3));

    assertThat(ended.stream().filter(each -> each.failure() == null).count()).isGreaterThan(750);
    assertThat(failures()).doesNotContainKey(Kind.OVERLOADED);
  }

  @Test
  void theWindowGrowsUntilDistanceDoesNotLimitABurst() {
    start(TIMEOUT);
    ring.run(TIMEOUT);
    IntStream.range(0, 3).forEach(node -> ring.slowDisk(node, Duration.ofMillis(100)));

    keepOpen(4_000, i -> client.store().put("key" + i, "value")).run();
    ring.run(TIMEOUT);

    assertThat(open()).isZero();
    assertThat(failures()).isEmpty();
  }
}
