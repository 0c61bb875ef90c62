package io.kringle.bench;

import static io.kringle.bench.measure.Percentiles.median;

import io.kringle.Kringle;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.ResultLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Measures the cost of encryption by comparing an encrypted and a plain ring, each of three
 * processes with records in memory. Prints rounds, medians, and whether the targets are met: 0.8 of
 * the plain rate with 64 concurrent requests, and 15 µs more latency with one.
 */
public final class EncryptionBenchmark {
  private static final int KEYS = 10_000;
  private static final int MANY = 64;
  private static final double RATE_TARGET = 0.8;
  private static final double MORE_MICROS_TARGET = 15;
  private static final String ECHO = "echo";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String DEFAULTS = "--what ask,get,put --rounds 5 --millis 1500 --warm-ups 6";

  private final BenchOptions options;
  private final BenchRing plain;
  private final BenchRing encrypted;
  private int keys;

  private EncryptionBenchmark(BenchOptions options, BenchRing plain, BenchRing encrypted) {
    this.options = options;
    this.plain = plain;
    this.encrypted = encrypted;
  }

  /** Runs the benchmark, and exits with code 1 if a target is missed. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds;
    try (BenchRing plain = start("open");
        BenchRing encrypted = start("prefer")) {
      holds = new EncryptionBenchmark(options, plain, encrypted).measure();
    }
    System.exit(holds ? 0 : 1);
  }

  private static BenchRing start(String security) throws IOException {
    return new BenchRing(NodeRole.ECHO, "memory", BenchRing.COPIES, BenchRing.COPIES, security);
  }

  static void serve(Kringle node) {
    node.services().onLoop().service(ECHO).handle((request, context) -> request);
  }

  private boolean measure() throws InterruptedException {
    plain.awaitReplicated();
    encrypted.awaitReplicated();
    for (int i = 0; i < options.number("warm-ups"); i++) {
      for (String what : options.texts("what")) {
        round(what, plain, MANY);
        round(what, encrypted, MANY);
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
      without.add(round(what, plain, inFlight));
      with.add(round(what, encrypted, inFlight));
    }
    double ratio = median(with, Load.Measured::rate) / median(without, Load.Measured::rate);
    double more =
        median(with, Load.Measured::medianMicros) - median(without, Load.Measured::medianMicros);
    boolean holds = inFlight == 1 ? more <= MORE_MICROS_TARGET : ratio >= RATE_TARGET;
    new ResultLine()
        .add(
            "what=%s in-flight=%d plain=%.0f", what, inFlight, median(without, Load.Measured::rate))
        .add("encrypted=%.0f ratio=%.2f", median(with, Load.Measured::rate), ratio)
        .add("more-us=%.1f %s", more, holds ? "holds" : "MISSED")
        .add("plain-cpu-us=%.1f", median(without, Load.Measured::processorMicros))
        .add("encrypted-cpu-us=%.1f", median(with, Load.Measured::processorMicros))
        .printWithLoad();
    return holds;
  }

  private Load.Measured round(String what, BenchRing ring, int inFlight)
      throws InterruptedException {
    Duration round = options.millis("millis");
    return ring.drive(inFlight, round, operation(what, ring));
  }

  private Supplier<CompletionStage<?>> operation(String what, BenchRing ring) {
    String other = ring.others().get(0).id();
    return switch (what) {
      case "ask" -> () -> ring.node().services().askId(other, ECHO, Load.payload(), TIMEOUT);
      case "get" -> () -> ring.node().store().get(nextKey());
      case "put" -> () -> ring.node().store().put(nextKey(), Load.payload());
      default -> throw new IllegalArgumentException("--what must be ask, get or put, not " + what);
    };
  }

  private String nextKey() {
    keys = (keys + 1) % KEYS;
    return "key-" + keys;
  }
}
