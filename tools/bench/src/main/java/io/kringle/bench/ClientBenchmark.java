package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares the store's throughput from a client with that from a member. Both run in this process,
 * and take turns. The member neither leads nor replicates any of the keys, so both do the same
 * work. Prints the median rates, and whether the client reaches 0.8 of the member's.
 */
public final class ClientBenchmark {

  private static final int MEMBERS = 5;
  private static final int KEYS = 4_000;
  private static final int WARM_UP_IN_FLIGHT = 64;
  private static final double TARGET = 0.8;
  private static final String DEFAULTS =
      "--durability memory --what put,get --in-flight 1,64 --rounds 5 --millis 1000 --warm-ups 5";

  private final BenchOptions options;
  private final Kringle member;
  private final Kringle client;
  private final List<String> keys;
  private int lastKey;

  private ClientBenchmark(BenchOptions options, BenchRing ring, Kringle client) {
    this.options = options;
    this.member = ring.node();
    this.client = client;
    keys =
        Stream.iterate(0, number -> number + 1)
            .map(number -> "key-" + number)
            .filter(
                key ->
                    ring.locate(key).members().stream()
                        .noneMatch(each -> each.id().equals(member.id())))
            .limit(KEYS)
            .toList();
  }

  /** Runs the benchmark, and exits with code 1 if the target is missed. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BenchRing.measure(
        NodeRole.PLAIN,
        options.text("durability"),
        MEMBERS,
        MEMBERS,
        ring -> {
          try (Kringle client =
              Kringle.builder()
                  .client()
                  .set("security.mode", "open")
                  .seeds(ring.node().endpoint())
                  .startAndWait()) {
            return new ClientBenchmark(options, ring, client).measure();
          }
        });
  }

  private boolean measure() throws InterruptedException {
    for (int i = 0; i < options.number("warm-ups"); i++) {
      for (String what : options.texts("what")) {
        round(member, what, WARM_UP_IN_FLIGHT);
        round(client, what, WARM_UP_IN_FLIGHT);
      }
    }
    boolean holds = true;
    for (String what : options.texts("what")) {
      for (int inFlight : options.numbers("in-flight")) {
        holds &= compare(what, inFlight);
      }
    }
    return holds;
  }

  private boolean compare(String what, int inFlight) throws InterruptedException {
    List<Load.Measured> ofMember = new ArrayList<>();
    List<Load.Measured> ofClient = new ArrayList<>();
    for (int i = 0; i < options.number("rounds"); i++) {
      ofMember.add(round(member, what, inFlight));
      ofClient.add(round(client, what, inFlight));
    }
    double memberRate = Rounds.sortForMedian(ofMember, Load.Measured::rate).rate();
    double clientRate = Rounds.sortForMedian(ofClient, Load.Measured::rate).rate();
    return new ResultLine()
        .add("what=%s in-flight=%d member=%.0f client=%.0f", what, inFlight, memberRate, clientRate)
        .add("ratio=%.2f target=%.2f", clientRate / memberRate, TARGET)
        .printVerdict(clientRate >= TARGET * memberRate);
  }

  private Load.Measured round(Kringle node, String what, int inFlight) throws InterruptedException {
    Supplier<CompletionStage<?>> operation =
        switch (what) {
          case "get" -> () -> node.store().get(nextKey());
          case "put" -> () -> node.store().put(nextKey(), Load.payload());
          default -> throw new IllegalArgumentException("--what must be get or put, not " + what);
        };
    return new Load(inFlight, options.millis("millis")).drive(node, operation);
  }

  private String nextKey() {
    lastKey = (lastKey + 1) % keys.size();
    return keys.get(lastKey);
  }
}
