package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleStore;
import io.kringle.PeerInfo;
import io.kringle.Update;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.RoundPair;
import io.kringle.bench.measure.Rounds;
import io.kringle.bench.measure.WrittenBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Measures the store, and exits with code 1 if a target is missed.
 *
 * <p>The part {@code operations} measures the operations through the Java API of a member or a
 * client, at each durability and number of keys. The operations take turns, and the median round of
 * each counts. Besides {@code get}, {@code put} and the conditional {@code update} of many keys,
 * there are {@code increment} and {@code contend}, which update one key, and a {@code scan} of ten
 * keys.
 *
 * <p>With {@code --client one-address}, a client that can dial only one member takes turns with a
 * direct client, and must reach {@value #ONE_ADDRESS_TARGET} of its rate.
 *
 * <p>The parts {@code cached} and {@code uncached} measure what the disk costs. The first uses few
 * records. It compares puts at the durability os with puts in memory, and both gets and puts with
 * {@code --baseline GETS,PUTS}, the rates that another build has reached on the same machine. The
 * second runs an {@link UncachedLoad}.
 */
public final class StoreBenchmark {
  private static final String DEFAULTS =
      "--durability memory,os,fsync --what get,put,update --in-flight 1,16,64 --warm-up 1"
          + " --rounds 3 --millis 1500 --keys 10000 --value-bytes 100 --nodes 3 --client false"
          + " --security open --parts operations --baseline 0,0 --records 1000000 --cache-mib 32"
          + " --memtable-mib 16 --insert-seconds 240";

  /** A prime, so that all keys take turns, in an order that no cache foresees. */
  private static final int STRIDE = 7_919;

  /** Sorts among the other keys. */
  private static final String PREFIX = "key-42/";

  private static final int SCANNED = 10;
  private static final double ONE_ADDRESS_TARGET = 0.6;
  private static final double MEMORY_TARGET = 0.5;

  private final Kringle node;
  private final KringleStore store;
  private final BenchOptions options;
  private final byte[] value;
  private int keys;
  private int lastKey;

  private StoreBenchmark(Kringle node, BenchOptions options) {
    this.node = node;
    this.store = node.store();
    this.options = options;
    this.value = new byte[options.number("value-bytes")];
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    boolean holds =
        options.runParts(
            "parts",
            Map.of(
                "operations", () -> measureOperations(options),
                "cached", () -> measureCached(options),
                "uncached", () -> UncachedLoad.measure(options)));
    System.exit(holds ? 0 : 1);
  }

  private static boolean measureOperations(BenchOptions options)
      throws IOException, InterruptedException {
    boolean hasOneAddress = options.text("client").equals("one-address");
    if (hasOneAddress) {
      PrivateName.install();
    }
    boolean holds = true;
    int nodes = options.number("nodes");
    String security = options.text("security");
    for (String durability : options.texts("durability")) {
      try (BenchRing ring = new BenchRing(NodeRole.PLAIN, durability, nodes, nodes, security)) {

        if (hasOneAddress) {
          holds &= compareWithOneAddress(ring, options, durability);
        } else if (Boolean.parseBoolean(options.text("client"))) {
          try (Kringle client = ring.startClient()) {
            new StoreBenchmark(client, options).measure(durability);
          }
        } else {
          new StoreBenchmark(ring.node(), options).measure(durability);
        }
      }
    }
    return holds;
  }

  private record CachedRound(Measured get, RoundPair puts, long writtenBytes) {}

  /** The two rings take turns, so that they share the state of the machine. */
  private static boolean measureCached(BenchOptions options)
      throws IOException, InterruptedException {
    List<CachedRound> rounds;
    try (BenchRing onDisk = BenchRing.ofThree(NodeRole.PLAIN, "os");
        BenchRing inMemory = BenchRing.ofThree(NodeRole.PLAIN, "memory")) {
      RandomRecords.preload(onDisk.node());
      RandomRecords.preload(inMemory.node());
      rounds =
          options.afterWarmUp(
              "warm-up", () -> cachedRound(options, onDisk.node(), inMemory.node()));
    }
    Measured get = Rounds.sortForMedian(rounds, round -> round.get().rate()).get();
    Measured put =
        Rounds.sortForMedian(rounds, round -> round.puts().subject().rate()).puts().subject();
    List<Integer> baseline = options.numbers("baseline");
    boolean holds =
        new ResultLine().add("what=cached-get").printAgainstBaseline(get, baseline.get(0));
    holds &= new ResultLine().add("what=cached-put").printAgainstBaseline(put, baseline.get(1));
    RandomRecords.printAmplification(
        "cached-put",
        rounds.stream().mapToLong(CachedRound::writtenBytes).sum(),
        rounds.stream().mapToLong(round -> round.puts().subject().count()).sum(),
        Load.PAYLOAD);
    RoundPair median = RoundPair.median(rounds.stream().map(CachedRound::puts).toList());
    return new ResultLine()
            .add("what=cached-put os=%.0f/s", median.subject().rate())
            .add("memory=%.0f/s", median.reference().rate())
            .add("os-cpu-us=%.1f", median.subject().processorMicros())
            .add("memory-cpu-us=%.1f", median.reference().processorMicros())
            .add("ratio=%.2f target=%.1f", median.ratio(), MEMORY_TARGET)
            .printVerdict(median.ratio() >= MEMORY_TARGET)
        && holds;
  }

  private static CachedRound cachedRound(BenchOptions options, Kringle onDisk, Kringle inMemory)
      throws InterruptedException {
    Measured get = saturate(options, onDisk, () -> onDisk.store().get(RandomRecords.randomKey()));
    long before = WrittenBytes.total();
    Measured put = saturate(options, onDisk, () -> RandomRecords.put(onDisk));
    long written = WrittenBytes.total() - before;
    return new CachedRound(
        get,
        new RoundPair(put, saturate(options, inMemory, () -> RandomRecords.put(inMemory))),
        written);
  }

  private static Measured saturate(
      BenchOptions options, Kringle node, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return BenchRing.drive(node, Load.SATURATING, options.millis("millis"), operation);
  }

  /** The entry is a member in a child process, where the members' name still resolves. */
  private static boolean compareWithOneAddress(
      BenchRing ring, BenchOptions options, String durability)
      throws IOException, InterruptedException {
    String entry =
        ring.node().members().list().await().members().stream()
            .filter(member -> !member.id().equals(ring.node().id()))
            .map(member -> PrivateName.address(member.endpoint()))
            .findFirst()
            .orElseThrow();
    try (Kringle direct = ring.startClient()) {
      StoreBenchmark baseline = new StoreBenchmark(direct, options);
      baseline.keys = options.number("keys");
      Load.preload(SCANNED, number -> direct.store().put(PREFIX + number, baseline.value));
      Load.preload(baseline.keys, number -> direct.store().put("key-" + number, baseline.value));
      PrivateName.setVisible(false);
      try (Kringle confined = ring.startClient(entry)) {
        StoreBenchmark tunnelled = new StoreBenchmark(confined, options);
        tunnelled.keys = baseline.keys;
        return tunnelled.compareWith(baseline, durability);
      } finally {
        PrivateName.setVisible(true);
      }
    }
  }

  private boolean compareWith(StoreBenchmark direct, String durability)
      throws InterruptedException {
    direct.rounds(options.number("warm-up"), Load.SATURATING);
    rounds(options.number("warm-up"), Load.SATURATING);
    boolean holds = true;
    for (int inFlight : options.numbers("in-flight")) {
      for (String what : options.texts("what")) {
        List<double[]> rates =
            Rounds.run(
                options.number("rounds"),
                () -> new double[] {direct.rate(what, inFlight), rate(what, inFlight)});
        double ratio = Rounds.median(rates, pair -> pair[1] / pair[0]);
        holds &=
            new ResultLine()
                .add("what=%s durability=%s in-flight=%d", what, durability, inFlight)
                .add("direct=%.0f/s", Rounds.median(rates, pair -> pair[0]))
                .add("one-address=%.0f/s", Rounds.median(rates, pair -> pair[1]))
                .add("tunnels=%d direct-tunnels=%d", tunnels(), direct.tunnels())
                .add("ratio=%.2f target=%.1f", ratio, ONE_ADDRESS_TARGET)
                .printVerdict(
                    ratio >= ONE_ADDRESS_TARGET && tunnels() > 0 && direct.tunnels() == 0);
      }
    }
    return holds;
  }

  private double rate(String what, int inFlight) throws InterruptedException {
    return BenchRing.drive(node, inFlight, options.millis("millis"), operation(what)).rate();
  }

  private long tunnels() {
    return node.peers().list().await().stream()
        .filter(peer -> peer.path() == PeerInfo.Path.RELAYED)
        .count();
  }

  private void measure(String durability) throws InterruptedException {
    Load.preload(SCANNED, number -> store.put(PREFIX + number, value));
    for (int size : options.numbers("keys")) {
      Load.preload(size - keys, number -> store.put("key-" + (keys + number), value));
      keys = size;
      rounds(options.number("warm-up"), Load.SATURATING);
      for (int inFlight : options.numbers("in-flight")) {
        rounds(options.number("rounds"), inFlight)
            .forEach((what, rounds) -> print(durability, what, inFlight, rounds));
      }
    }
  }

  private Map<String, List<Measured>> rounds(int count, int inFlight) throws InterruptedException {
    Map<String, List<Measured>> rounds = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      for (String what : options.texts("what")) {
        Measured round = BenchRing.drive(node, inFlight, options.millis("millis"), operation(what));
        rounds.computeIfAbsent(what, first -> new ArrayList<>()).add(round);
      }
    }
    return rounds;
  }

  private Supplier<CompletionStage<?>> operation(String what) {
    return switch (what) {
      case "get" -> () -> store.get(nextKey());
      case "put" -> () -> store.put(nextKey(), value);
      case "update" -> () -> update(nextKey());
      case "increment" -> () -> store.increment("counter", 1);
      case "contend" -> () -> store.update("contended", old -> Update.set(Load.stamped()));
      case "scan" -> () -> store.forEach(PREFIX, entry -> {});
      default ->
          throw new IllegalArgumentException(
              "--what must be get, put, update, increment, contend or scan, not " + what);
    };
  }

  /** Reads a record and replaces it if its version is unchanged. */
  private CompletionStage<?> update(String key) {
    return store
        .get(key)
        .onLoop()
        .thenCompose(read -> store.putIfVersion(key, value, read.version()));
  }

  private String nextKey() {
    lastKey = (lastKey + STRIDE) % keys;
    return "key-" + lastKey;
  }

  private void print(String durability, String what, int inFlight, List<Measured> rounds) {
    rounds.forEach(round -> round.print(durability, inFlight, what));
    new ResultLine()
        .add("what=%s durability=%s keys=%d in-flight=%d", what, durability, keys, inFlight)
        .add(Rounds.sortForMedian(rounds, Measured::rate))
        .add("heap-mib=%d", Machine.usedHeapMib())
        .printWithLoad();
  }
}
