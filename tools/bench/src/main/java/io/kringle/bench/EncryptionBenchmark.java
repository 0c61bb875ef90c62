package io.kringle.bench;

import static io.kringle.bench.Percentiles.median;

import io.kringle.Durability;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Measures the cost of encryption between nodes: two rings of three processes with the records in
 * memory, one of them encrypted, answer the same requests in turn. Prints rounds, their medians,
 * and whether the marks hold: at 64 in flight 0.8 of the rate, at 1 in flight 15 µs more.
 */
public final class EncryptionBenchmark {
  private static final int KEYS = 10_000;
  private static final int MANY = 64;
  private static final double RATE_MARK = 0.8;
  private static final double MORE_MICROS_MARK = 15;
  private static final String ECHO = "echo";
  private static final Duration SETTLE = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put("what", "ask,get,put");
    DEFAULTS.put("rounds", "5");
    DEFAULTS.put("millis", "1500");
    DEFAULTS.put("warm-ups", "6");
  }

  private final BenchOptions options;
  private final BenchRing plain;
  private final BenchRing encrypted;
  private int keys;

  private EncryptionBenchmark(BenchOptions options, BenchRing plain, BenchRing encrypted) {
    this.options = options;
    this.plain = plain;
    this.encrypted = encrypted;
  }

  /** Runs it. Exit code 1: a mark was missed. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.of(given, DEFAULTS);
    System.out.println(Machine.describe());
    boolean holds;
    try (BenchRing plain = start("open");
        BenchRing encrypted = start("prefer")) {
      holds = new EncryptionBenchmark(options, plain, encrypted).measure();
    }
    System.exit(holds ? 0 : 1);
  }

  private static BenchRing start(String security) throws IOException {
    return BenchRing.start(
        Answering.class, Durability.MEMORY, BenchRing.COPIES, BenchRing.COPIES, security);
  }

  /** A node that answers. */
  static final class Answering {
    private Answering() {}

    /** As {@link BenchRing.Node#main}. */
    public static void main(String[] given) throws IOException {
      BenchRing.Node.serve(
          given,
          node -> node.services().onLoop().service(ECHO).handle((request, context) -> request));
    }
  }

  private boolean measure() throws InterruptedException {
    plain.await(sample -> true, SETTLE);
    encrypted.await(sample -> true, SETTLE);
    for (int i = 0; i < options.number("warm-ups"); i++) {
      for (String what : options.texts("what")) {
        one(what, plain, MANY);
        one(what, encrypted, MANY);
      }
    }
    boolean holds = true;
    for (String what : options.texts("what")) {
      holds &= compare(what, MANY);
      holds &= compare(what, 1);
    }
    return holds;
  }

  private boolean compare(String what, int inFlight) throws InterruptedException {
    List<Load.Measured> without = new ArrayList<>();
    List<Load.Measured> with = new ArrayList<>();
    for (int i = 0; i < options.number("rounds"); i++) {
      without.add(one(what, plain, inFlight));
      with.add(one(what, encrypted, inFlight));
    }
    double ratio = median(with, Load.Measured::rate) / median(without, Load.Measured::rate);
    double more =
        median(with, Load.Measured::medianMicros) - median(without, Load.Measured::medianMicros);
    boolean holds = inFlight == 1 ? more <= MORE_MICROS_MARK : ratio >= RATE_MARK;
    System.out.printf(
        Locale.ROOT,
        "result what=%s in-flight=%d plain=%.0f encrypted=%.0f ratio=%.2f more-us=%.1f %s"
            + " plain-cpu-us=%.1f encrypted-cpu-us=%.1f load=%.1f%n",
        what,
        inFlight,
        median(without, Load.Measured::rate),
        median(with, Load.Measured::rate),
        ratio,
        more,
        holds ? "holds" : "MISSED",
        median(without, Load.Measured::processorMicros),
        median(with, Load.Measured::processorMicros),
        Machine.load());
    return holds;
  }

  private Load.Measured one(String what, BenchRing ring, int inFlight) throws InterruptedException {
    Duration round = Duration.ofMillis(options.number("millis"));
    return new Load(inFlight, round).drive(ring.node(), operation(what, ring));
  }

  private Function<Load, CompletionStage<?>> operation(String what, BenchRing ring) {
    String other = ring.others().get(0).id();
    return switch (what) {
      case "ask" -> load -> ring.node().services().askId(other, ECHO, load.payload(), TIMEOUT);
      case "get" -> load -> ring.node().store().get(nextKey());
      case "put" -> load -> ring.node().store().put(nextKey(), load.payload());
      default -> throw new IllegalArgumentException("ask, get or put, not " + what);
    };
  }

  private String nextKey() {
    keys = (keys + 1) % KEYS;
    return "key-" + keys;
  }
}
