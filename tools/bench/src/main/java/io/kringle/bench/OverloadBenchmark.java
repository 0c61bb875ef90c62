package io.kringle.bench;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.bench.measure.OpenLoop;
import io.kringle.bench.measure.ResultLine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Measures a service under overload. Each request occupies one processor for 5 ms, simulated by a
 * timer so that five nodes fit on one machine. First, one node is offered multiples of its
 * capacity. Then five nodes are offered half of their capacity, while one of them is ten times
 * slower and any node may take over excess requests. Exits with code 1 if a target is missed.
 */
public final class OverloadBenchmark {
  private static final int NODES = 5;
  private static final String AT_OWNER = "at-owner";
  private static final String ANYWHERE = "anywhere";
  private static final Duration SERVICE_TIME = Duration.ofMillis(5);

  /** The slot of the node that handles {@link #ANYWHERE} requests slowly. */
  private static final int SLOW = 4;

  private static final int SLOWED = 10;
  private static final int KEYS = 64;
  private static final CallOptions CALL = CallOptions.timeout(Duration.ofSeconds(2));

  private static final double GOODPUT_TARGET = 0.9;
  private static final double ADDED_MILLIS = 50;
  private static final double REFUSED_TARGET_MILLIS = 5;
  private static final double ELSEWHERE_TARGET = 0.95;
  private static final String DEFAULTS = "--times 2,10 --seconds 10";

  private final BenchRing ring;
  private final BenchOptions options;
  private final Duration length;

  private OverloadBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
    this.length = options.seconds("seconds");
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BenchRing.measure(
        NodeRole.BUSY_SERVER,
        "memory",
        NODES,
        NODES,
        ring -> new OverloadBenchmark(ring, options).measure());
  }

  static void serve(Kringle node, int slot) {
    handle(service(node, AT_OWNER), node.id(), SERVICE_TIME);
    handle(
        service(node, ANYWHERE).anywhere(),
        node.id(),
        slot == SLOW ? SERVICE_TIME.multipliedBy(SLOWED) : SERVICE_TIME);
  }

  private static KringleService<String, String> service(Kringle node, String name) {
    return node.services().service(name, String.class, String.class).needs(ResourceRequest.cpu(1));
  }

  /** Responds with the node's id after a delay, without using a processor. */
  private static void handle(KringleService<String, String> service, String id, Duration takes) {
    service.handleAsync(
        (request, call) ->
            new CompletableFuture<String>()
                .completeOnTimeout(id, takes.toNanos(), TimeUnit.NANOSECONDS));
  }

  private boolean measure() throws InterruptedException {
    serve(ring.node(), 0);
    List<String> keys = keysOf(ring.others().get(0).id());
    KringleService<String, String> atOwner = service(ring.node(), AT_OWNER);
    IntFunction<CompletionStage<String>> request =
        number -> atOwner.call(keys.get(number % KEYS), "", CALL);
    OpenLoop.run(capacity(), length, request);
    OpenLoop quiet = OpenLoop.run(capacity() / 4, length, request);
    double peak = OpenLoop.run(capacity(), length, request).goodput();
    boolean holds = true;
    for (int times : options.numbers("times")) {
      OpenLoop loaded = OpenLoop.run(times * capacity(), length, request);
      peak = Math.max(peak, loaded.goodput());
      holds &= print(times, peak, quiet, loaded);
    }
    return printSlow() && holds;
  }

  /** Returns the requests per second that one node could handle with exact timers. */
  private static int capacity() {
    return (int) (Runtime.getRuntime().availableProcessors() * 1_000L / SERVICE_TIME.toMillis());
  }

  private List<String> keysOf(String owner) {
    return Stream.iterate(0, number -> number + 1)
        .map(number -> "key-" + number)
        .filter(key -> ring.locate(key).leader().equals(Optional.of(owner)))
        .limit(KEYS)
        .toList();
  }

  private static boolean print(int times, double peak, OpenLoop quiet, OpenLoop loaded) {
    double latencyTarget = 2 * quiet.accepted().p99Millis() + ADDED_MILLIS;
    boolean holds =
        loaded.goodput() >= GOODPUT_TARGET * peak
            && loaded.accepted().p99Millis() <= latencyTarget
            && loaded.refused().p99Millis() <= REFUSED_TARGET_MILLIS
            && loaded.failed().count() == 0;
    return new ResultLine()
        .add("what=overload times=%d offered=%d", times, times * capacity())
        .add("goodput=%.0f peak=%.0f", loaded.goodput(), peak)
        .add("of-peak=%.2f mark=%.2f", loaded.goodput() / peak, GOODPUT_TARGET)
        .add(
            "p50-ms=%.1f p99-ms=%.1f",
            loaded.accepted().medianMillis(), loaded.accepted().p99Millis())
        .add("quiet-p50-ms=%.1f", quiet.accepted().medianMillis())
        .add("quiet-p99-ms=%.1f mark-ms=%.1f", quiet.accepted().p99Millis(), latencyTarget)
        .add(
            "refused=%d refused-p50-ms=%.2f",
            loaded.refused().count(), loaded.refused().medianMillis())
        .add("refused-p99-ms=%.2f", loaded.refused().p99Millis())
        .add("refused-mark-ms=%.0f failed=%d", REFUSED_TARGET_MILLIS, loaded.failed().count())
        .printVerdict(holds);
  }

  /** Offers the ring half of the capacity that it would have without the slow node. */
  private boolean printSlow() throws InterruptedException {
    String slow = ring.other(other -> other.slot() == SLOW).id();
    KringleService<String, String> anywhere = service(ring.node(), ANYWHERE);
    IntFunction<CompletionStage<String>> request =
        number -> anywhere.call("key-" + number, "", CALL);
    int offered = NODES * capacity() / 2;
    OpenLoop.run(offered, length, request);
    OpenLoop loaded = OpenLoop.run(offered, length, request);
    double all = loaded.accepted().count() + loaded.refused().count() + loaded.failed().count();
    double elsewhere = (loaded.accepted().count() - loaded.matching(slow::equals).count()) / all;
    boolean holds = elsewhere >= ELSEWHERE_TARGET;
    return new ResultLine()
        .add("what=slow-node offered=%d elsewhere=%.3f", offered, elsewhere)
        .add("mark=%.2f at-slow=%d", ELSEWHERE_TARGET, loaded.matching(slow::equals).count())
        .add("refused=%d failed=%d", loaded.refused().count(), loaded.failed().count())
        .add(
            "p50-ms=%.1f p99-ms=%.1f",
            loaded.accepted().medianMillis(), loaded.accepted().p99Millis())
        .printVerdict(holds);
  }
}
