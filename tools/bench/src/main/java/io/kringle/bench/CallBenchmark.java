package io.kringle.bench;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleService;
import io.kringle.ResourceRequest;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * Measures service calls to another process. First, handlers on the node's loop and on their own
 * threads echo 100 bytes. Then a service is offered multiples of its capacity: each request
 * occupies one processor for 5 ms, simulated by a timer. Exits with code 1 if the overloaded
 * service misses a target.
 */
public final class CallBenchmark {
  private static final String DEFAULTS =
      "--in-flight 1,64 --warm-up 3 --rounds 5 --millis 2000 --times 2,10 --seconds 10";
  private static final String ON_LOOP = "on-loop";
  private static final String ON_THREAD = "on-thread";
  private static final Duration ECHO_TIMEOUT = Duration.ofSeconds(10);
  private static final CallOptions BUSY_CALL = CallOptions.timeout(Duration.ofSeconds(2));
  private static final int SERVICE_MILLIS = 5;
  private static final int KEYS = 64;
  private static final double GOODPUT_TARGET = 0.9;
  private static final double ADDED_MICROS_TARGET = 50_000;
  private static final double REFUSED_MICROS_TARGET = 5_000;

  private final BenchRing ring;
  private final BenchOptions options;
  private final String server;

  /** The failures other than refusals by the overloaded service. */
  private final AtomicLong errors = new AtomicLong();

  private CallBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
    this.server = ring.others().get(0).id();
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds;
    try (BenchRing ring = BenchRing.ofThree(NodeRole.SERVER, "memory")) {
      CallBenchmark benchmark = new CallBenchmark(ring, options);
      benchmark.echo(ON_LOOP);
      benchmark.echo(ON_THREAD);
      holds = benchmark.overload();
    }
    System.exit(holds ? 0 : 1);
  }

  static void serve(Kringle node) {
    node.services().onLoop().service(ON_LOOP).handle((request, context) -> request);
    node.services().service(ON_THREAD).handle((request, context) -> request);
    busyService(node)
        .handleAsync((request, call) ->
            new CompletableFuture<String>()
                .completeOnTimeout("", SERVICE_MILLIS, TimeUnit.MILLISECONDS));
  }

  private static KringleService<String, String> busyService(Kringle node) {
    return node.services()
        .service("busy", String.class, String.class)
        .needs(ResourceRequest.cpu(1));
  }

  private void echo(String service) throws InterruptedException {
    Rounds.run(options.number("warm-up"), () -> echo(service, Load.SATURATING));
    for (int inFlight : options.numbers("in-flight")) {
      List<Measured> rounds = Rounds.run(options.number("rounds"), () -> echo(service, inFlight));
      new ResultLine()
          .add("what=echo handler=%s in-flight=%d", service, inFlight)
          .add(Rounds.sortForMedian(rounds, Measured::rate))
          .printWithLoad();
    }
  }

  private Measured echo(String service, int inFlight) throws InterruptedException {
    return ring.drive(
        inFlight,
        options.millis("millis"),
        () -> ring.node().services().askId(server, service, Load.payload(), ECHO_TIMEOUT));
  }

  private boolean overload() throws IOException, InterruptedException {
    List<String> keys = ring.keys("", KEYS, ring.others().get(0)::leads);
    KringleService<String, String> service = busyService(ring.node());
    IntFunction<CompletionStage<?>> call =
        number ->
            service
                .call(keys.get(number % KEYS), "", BUSY_CALL)
                .onLoop()
                .whenComplete((response, failure) ->
                    errors.addAndGet(failure == null || isRefusal(failure) ? 0 : 1));
    int capacity = Runtime.getRuntime().availableProcessors() * 1_000 / SERVICE_MILLIS;
    Duration length = options.seconds("seconds");

    Load.openLoop(capacity, call, length);
    double quietMicros = Load.openLoop(capacity / 4, call, length).micros(99);
    double peak = Load.openLoop(capacity, call, length).rate();
    boolean holds = true;
    for (int times : options.numbers("times")) {
      errors.set(0);
      Measured loaded = Load.openLoop(times * capacity, call, length);
      peak = Math.max(peak, loaded.rate());
      double refusedMicros = loaded.failed().getValueAtPercentile(99) / 1e3;
      holds &=
          new ResultLine()
              .add("what=overload offered=%d", times * capacity)
              .add(loaded)
              .add("of-peak=%.2f quiet-p99-us=%.1f", loaded.rate() / peak, quietMicros)
              .add("refused-p99-us=%.1f errors=%d", refusedMicros, errors.get())
              .printVerdict(
                  loaded.rate() >= GOODPUT_TARGET * peak
                      && loaded.micros(99) <= 2 * quietMicros + ADDED_MICROS_TARGET
                      && refusedMicros <= REFUSED_MICROS_TARGET
                      && errors.get() == 0);
    }
    return holds;
  }

  private static boolean isRefusal(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof KringleException known
        && known.kind() == KringleException.Kind.OVERLOADED;
  }
}
