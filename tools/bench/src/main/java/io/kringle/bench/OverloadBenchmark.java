package io.kringle.bench;

import io.kringle.CallOptions;
import io.kringle.Durability;
import io.kringle.Kringle;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Measures a service that receives more requests than it can handle. Each request needs one
 * processor for 5 ms; that is a timer here, so that five nodes of as many processors fit on one
 * machine. First one node is offered several times what it can take, by a fixed schedule. Then all
 * of five are offered half of that, where one takes ten times as long and any may handle what
 * another has no room for. Ends with exit code 1 if a mark is missed.
 */
public final class OverloadBenchmark {
  private static final int NODES = 5;
  private static final String AT_OWNER = "at-owner";
  private static final String ANYWHERE = "anywhere";
  private static final Duration TAKES = Duration.ofMillis(5);

  /** The node at this place handles requests of the second kind more slowly. */
  private static final int SLOW = 4;

  private static final int SLOWED = 10;
  private static final int KEYS = 64;
  private static final CallOptions CALL = CallOptions.timeout(Duration.ofSeconds(2));
  private static final Duration SETTLE = Duration.ofMinutes(2);

  private static final double GOODPUT_MARK = 0.9;
  private static final double ADDED_MILLIS = 50;
  private static final double REFUSED_MARK_MILLIS = 5;
  private static final double ELSEWHERE_MARK = 0.95;
  private static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put("times", "2,10");
    DEFAULTS.put("seconds", "10");
  }

  private final BenchRing ring;
  private final BenchOptions arguments;
  private final Duration length;

  private OverloadBenchmark(BenchRing ring, BenchOptions arguments) {
    this.ring = ring;
    this.arguments = arguments;
    this.length = Duration.ofSeconds(arguments.number("seconds"));
  }

  /** Runs it. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions arguments = BenchOptions.of(given, DEFAULTS);
    System.out.println(Machine.describe());
    boolean holds;
    try (BenchRing ring = BenchRing.start(Server.class, Durability.MEMORY, NODES, NODES)) {
      holds = new OverloadBenchmark(ring, arguments).measure();
    }
    System.exit(holds ? 0 : 1);
  }

  /** What runs in the other processes: a node with both services. */
  static final class Server {
    private Server() {}

    /** As {@link BenchRing.Node#main}. */
    public static void main(String[] given) throws IOException {
      int place = Integer.parseInt(given[2]);
      BenchRing.Node.serve(given, node -> serve(node, place));
    }
  }

  private static void serve(Kringle node, int place) {
    handle(service(node, AT_OWNER), node.id(), TAKES);
    handle(
        service(node, ANYWHERE).anywhere(),
        node.id(),
        place == SLOW ? TAKES.multipliedBy(SLOWED) : TAKES);
  }

  private static KringleService<String, String> service(Kringle node, String name) {
    return node.services().service(name, String.class, String.class).needs(ResourceRequest.cpu(1));
  }

  /** Answers later by the id of the node, without a processor. */
  private static void handle(KringleService<String, String> service, String id, Duration takes) {
    service.handleAsync(
        (request, call) ->
            new CompletableFuture<String>()
                .completeOnTimeout(id, takes.toNanos(), TimeUnit.NANOSECONDS));
  }

  private boolean measure() throws InterruptedException {
    ring.await(sample -> true, SETTLE);
    serve(ring.node(), 0);
    List<String> keys = keysOf(ring.others().get(0).id());
    KringleService<String, String> atOwner = service(ring.node(), AT_OWNER);
    IntFunction<CompletionStage<String>> request =
        number -> atOwner.call(keys.get(number % KEYS), "", CALL);
    OpenLoop.run(capacity(), length, request);
    OpenLoop quiet = OpenLoop.run(capacity() / 4, length, request);
    double peak = OpenLoop.run(capacity(), length, request).goodput();
    boolean holds = true;
    for (int times : arguments.numbers("times")) {
      OpenLoop loaded = OpenLoop.run(times * capacity(), length, request);
      peak = Math.max(peak, loaded.goodput());
      holds &= print(times, peak, quiet, loaded);
    }
    return printSlow() && holds;
  }

  /** What one node can take in a second, if timers were exact. */
  private static int capacity() {
    return (int) (Runtime.getRuntime().availableProcessors() * 1_000L / TAKES.toMillis());
  }

  /** Some keys that a node owns. */
  private List<String> keysOf(String owner) {
    return Stream.iterate(0, number -> number + 1)
        .map(number -> "key-" + number)
        .filter(
            key ->
                ring.node()
                    .locate(key)
                    .toCompletableFuture()
                    .join()
                    .replica()
                    .leader()
                    .equals(Optional.of(owner)))
        .limit(KEYS)
        .toList();
  }

  private static boolean print(int times, double peak, OpenLoop quiet, OpenLoop loaded) {
    double latencyMark = 2 * quiet.accepted().p99Millis() + ADDED_MILLIS;
    boolean holds =
        loaded.goodput() >= GOODPUT_MARK * peak
            && loaded.accepted().p99Millis() <= latencyMark
            && loaded.refused().p99Millis() <= REFUSED_MARK_MILLIS
            && loaded.failed().count() == 0;
    System.out.printf(
        Locale.ROOT,
        "result what=overload times=%d offered=%d goodput=%.0f peak=%.0f of-peak=%.2f mark=%.2f"
            + " p50-ms=%.1f p99-ms=%.1f quiet-p50-ms=%.1f quiet-p99-ms=%.1f mark-ms=%.1f"
            + " refused=%d refused-p50-ms=%.2f refused-p99-ms=%.2f refused-mark-ms=%.0f failed=%d"
            + " holds=%b load=%.1f%n",
        times,
        times * capacity(),
        loaded.goodput(),
        peak,
        loaded.goodput() / peak,
        GOODPUT_MARK,
        loaded.accepted().medianMillis(),
        loaded.accepted().p99Millis(),
        quiet.accepted().medianMillis(),
        quiet.accepted().p99Millis(),
        latencyMark,
        loaded.refused().count(),
        loaded.refused().medianMillis(),
        loaded.refused().p99Millis(),
        REFUSED_MARK_MILLIS,
        loaded.failed().count(),
        holds,
        Machine.load());
    return holds;
  }

  /** Offers all nodes half of what they could take if none were slow. */
  private boolean printSlow() throws InterruptedException {
    String slow =
        ring.others().stream()
            .filter(other -> other.place() == SLOW)
            .map(BenchRing.Other::id)
            .findFirst()
            .orElseThrow();
    KringleService<String, String> anywhere = service(ring.node(), ANYWHERE);
    IntFunction<CompletionStage<String>> request =
        number -> anywhere.call("key-" + number, "", CALL);
    int offered = NODES * capacity() / 2;
    OpenLoop.run(offered, length, request);
    OpenLoop loaded = OpenLoop.run(offered, length, request);
    double all = loaded.accepted().count() + loaded.refused().count() + loaded.failed().count();
    double elsewhere = (loaded.accepted().count() - loaded.some(slow::equals).count()) / all;
    boolean holds = elsewhere >= ELSEWHERE_MARK;
    System.out.printf(
        Locale.ROOT,
        "result what=slow-node offered=%d elsewhere=%.3f mark=%.2f at-slow=%d refused=%d failed=%d"
            + " p50-ms=%.1f p99-ms=%.1f holds=%b load=%.1f%n",
        offered,
        elsewhere,
        ELSEWHERE_MARK,
        loaded.some(slow::equals).count(),
        loaded.refused().count(),
        loaded.failed().count(),
        loaded.accepted().medianMillis(),
        loaded.accepted().p99Millis(),
        holds,
        Machine.load());
    return holds;
  }
}
