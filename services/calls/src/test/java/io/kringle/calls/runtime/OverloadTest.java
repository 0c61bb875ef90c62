package io.kringle.calls.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service with default settings keeps its throughput under overload, and recovers. */
@Tag("long")
class OverloadTest {
  private static final int THREADS = 64;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final CallOptions TIMEOUT = CallOptions.timeout("3s");

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(1).seed(3).service(node -> node).start();
  private final Kringle server = ring.node(0);
  private final Kringle caller = ring.joined(ring.addClient()).await();
  private final Map<Integer, Duration> sent = new HashMap<>();
  private final List<Duration> started = new ArrayList<>();
  private final List<Duration> answered = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private int otherFailures;

  @AfterEach
  void close() {
    ring.close();
  }

  private static KringleService<Integer, Integer> slow(Kringle node) {
    return node.services().service("slow", Integer.class, Integer.class);
  }

  private void block(KringleService<Integer, Integer> service, Supplier<Duration> takes) {
    service.handle(number -> {
      started.add(ring.now().minus(sent.get(number)));
      server.clock().sleep(takes.get());
      return number;
    });
  }

  private CompletionStage<Integer> after(Duration delay, int number) {
    CompletableFuture<Integer> done = new CompletableFuture<>();
    server.clock().after(delay, () -> done.complete(number));
    return done;
  }

  private void call(CallOptions options) {
    int number = sent.size();
    sent.put(number, ring.now());
    slow(caller)
        .call("key " + number, number, options)
        .onLoop()
        .handle((answer, failure) ->
            failure == null ? answered.add(ring.now()) : failures.add(failure.getMessage()));
  }

  private void load(int perSecond, int seconds, CallOptions options) {
    for (int i = 0; i < perSecond * seconds; i++) {
      call(options);
      if (i % 32 == 0) {
        caller
            .services()
            .service("other")
            .call("key", new byte[0], CallOptions.timeout("100ms"))
            .whenComplete((answer, failure) -> otherFailures += failure == null ? 0 : 1);
      }
      ring.run(SECOND.dividedBy(perSecond));
    }
  }

  /** Returns the goodput per second, after a time to settle, and checks the recovery. */
  private double overload(int perSecond, int settleSeconds, CallOptions options) {
    server.services().service("other").handle(request -> request);
    load(perSecond, settleSeconds, options);
    int before = answered.size();
    // A low rate needs longer for an exact figure.
    int seconds = perSecond < THREADS ? 8 : TestSize.of(4, 8);
    load(perSecond, seconds, options);
    double goodput = (answered.size() - before) / (double) seconds;
    ring.run(options.timeout());
    failures.clear();
    load(2, 2, options);
    ring.run(options.timeout());
    assertThat(failures).as("one timeout after the load").isEmpty();
    assertThat(otherFailures).as("failed calls to another service").isZero();
    return goodput;
  }

  @ParameterizedTest
  @CsvSource({"320, 3s", "640, 3s", "640, 1200ms"})
  void aBlockingHandlerKeepsItsThroughput(int perSecond, String timeout) {
    CallOptions options = CallOptions.timeout(timeout);
    block(slow(server), () -> SECOND);

    assertThat(overload(perSecond, 1, options)).isGreaterThanOrEqualTo(0.9 * THREADS);
    assertThat(started).allMatch(wait -> wait.compareTo(options.timeout().minus(SECOND)) < 0);
  }

  @Test
  void aHandlerOfVaryingDurationKeepsItsThroughput() {
    Random random = new Random(1);
    block(slow(server), () -> Duration.ofMillis(random.nextInt(2_000)));

    assertThat(overload(640, 3, TIMEOUT)).isGreaterThanOrEqualTo(0.9 * THREADS);
  }

  @Test
  void aDeduplicatedHandlerKeepsItsThroughput() {
    block(slow(server).deduplicated(Duration.ofMinutes(1)).idempotent(), () -> SECOND);

    assertThat(overload(320, 2, TIMEOUT)).isGreaterThanOrEqualTo(0.9 * THREADS);
  }

  @Test
  void aHandlerWithNeedsStartsNoRequestThatWouldBeLate() {
    block(slow(server).needs(ResourceRequest.memory("1KB")), () -> SECOND);

    assertThat(overload(320, 2, CallOptions.timeout("1500ms")))
        .isGreaterThanOrEqualTo(0.9 * THREADS);
  }

  @Test
  void aHandlerWithABottleneckOfItsOwnKeepsItsThroughput() {
    PriorityQueue<Long> workersFreeAt = new PriorityQueue<>(List.of(0L, 0L, 0L, 0L));
    slow(server)
        .handleAsync((number, call) -> {
          long now = ring.now().toNanos();
          long end = Math.max(now, workersFreeAt.remove()) + SECOND.toNanos();
          workersFreeAt.add(end);
          return after(Duration.ofNanos(end - now), number);
        });

    // The handler first has to work off what it took before its bottleneck showed.
    assertThat(overload(40, 55, TIMEOUT)).isGreaterThanOrEqualTo(0.9 * 4);
  }

  @Test
  void aHandlerThatDropsExpiredRequestsFromItsQueueKeepsItsThroughput() {
    PriorityQueue<Long> workersFreeAt = new PriorityQueue<>(List.of(0L, 0L, 0L, 0L));
    slow(server)
        .handleAsync((number, call) -> {
          long now = ring.now().toNanos();
          long wait = Math.max(0, workersFreeAt.element() - now);
          if (wait >= call.timeLeft().toNanos()) {
            return after(call.timeLeft().plusMillis(10), number);
          }
          workersFreeAt.remove();
          workersFreeAt.add(now + wait + SECOND.toNanos());
          return after(SECOND.plusNanos(wait), number);
        });

    assertThat(overload(40, 12, TIMEOUT)).isGreaterThanOrEqualTo(0.9 * 4);
  }

  @Test
  void aServiceRegainsItsConcurrencyAfterAnOutage() {
    Duration outageEnd = ring.now().plusSeconds(20);
    block(slow(server), () -> SECOND.multipliedBy(ring.now().compareTo(outageEnd) < 0 ? 10 : 1));
    load(2, 45, TIMEOUT);
    ring.run(TIMEOUT.timeout());
    failures.clear();

    for (int i = 0; i < THREADS; i++) {
      call(TIMEOUT);
    }
    ring.run(TIMEOUT.timeout());

    assertThat(failures).isEmpty();
  }

  @Test
  void aServiceHasItsFullConcurrencyAfterAPauseOfItsNode() {
    block(slow(server), () -> SECOND);
    load(40, 3, TIMEOUT);
    ring.pause(0, Duration.ofMillis(2_400));
    for (int i = 0; i < THREADS; i++) {
      call(TIMEOUT);
    }
    ring.run(Duration.ofMillis(3_600));
    int before = answered.size();

    for (int i = 0; i < THREADS; i++) {
      call(TIMEOUT);
    }
    ring.run(Duration.ofMillis(1_100));

    assertThat(answered).hasSize(before + THREADS);
  }

  @Test
  void anAsynchronousHandlerIsNotLimitedByThreads() {
    slow(server).handleAsync((number, call) -> after(SECOND, number));

    load(320, 3, TIMEOUT);
    ring.run(TIMEOUT.timeout());

    assertThat(failures).isEmpty();
    assertThat(answered).hasSize(960);
  }

  @Test
  void aBurstThatFitsItsTimeoutIsHandledCompletely() {
    block(slow(server), () -> Duration.ofMillis(100));

    for (int i = 0; i < 1_000; i++) {
      call(TIMEOUT);
    }
    ring.run(TIMEOUT.timeout());

    assertThat(answered).hasSize(1_000);
  }
}
