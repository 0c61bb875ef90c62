package io.kringle.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Percentage.withPercentage;

import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Write;
import io.kringle.ring.Id;
import io.kringle.store.protocol.TransactionBody;
import io.kringle.store.runtime.StoreLayer;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What operations cost is as it is committed, within a tenth. Where a change makes one dearer, it
 * has to say why; where it makes one cheaper, that is kept. {@code mvn test -Pbench
 * -Dtest=CostBenchmarkTest -Dkringle.golden=write} writes the file anew.
 */
@Tag("long")
class CostBenchmarkTest {
  private static final Path FILE = Checkout.root().resolve("tools/bench/src/test/golden/costs.txt");

  private static final int OPERATIONS = 100;
  private static final Duration APPLYING = Duration.ofMillis(20);

  /** The calls of each method of a storage. */
  private final List<Map<String, Integer>> calls = new ArrayList<>();

  private ArcStorage counting(ArcStorage storage) {
    Map<String, Integer> own = new HashMap<>();
    calls.add(own);
    return (ArcStorage)
        Proxy.newProxyInstance(
            ArcStorage.class.getClassLoader(),
            new Class<?>[] {ArcStorage.class},
            (proxy, method, arguments) -> {
              own.merge(method.getName(), 1, Integer::sum);
              return method.invoke(storage, arguments);
            });
  }

  private List<Integer> calls(String method) {
    return calls.stream().map(each -> each.getOrDefault(method, 0)).toList();
  }

  /** Returns how many entries each replica applies for an operation. */
  private static long entries(CostBenchmark ring, CostBenchmark.Operation operation) {
    long before = ring.stacks().get(0).replication().stats().applied();
    ring.once(operation, Duration.ofSeconds(1));
    return ring.stacks().get(0).replication().stats().applied() - before;
  }

  /** The optimizing compiler leaves out some allocations, and when it does so is up to chance. */
  private static List<String> measure() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                CostBenchmark.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said.lines().filter(line -> line.contains(" messages=")).toList();
  }

  /** By operation and what is counted. */
  private static Map<String, Double> counts(List<String> lines) {
    Map<String, Double> counts = new LinkedHashMap<>();
    for (String line : lines) {
      List<String> words = List.of(line.split(" ", -1));
      for (String count : words.subList(1, words.size())) {
        int end = count.indexOf('=');
        String what = words.get(0) + " " + count.substring(0, end);
        counts.put(what, Double.valueOf(count.substring(end + 1)));
      }
    }
    return counts;
  }

  @Test
  void operationCostsStayWithinTenPercentOfBaseline() throws IOException, InterruptedException {
    List<String> lines = measure();
    if ("write".equals(System.getProperty("kringle.golden"))) {
      Files.write(FILE, lines);
    }
    Map<String, Double> now = counts(lines);
    Map<String, Double> before = counts(Files.readAllLines(FILE));
    assertThat(now.keySet()).containsExactlyElementsOf(before.keySet()).hasSize(15);
    // After a pause, as here, a put also makes each replica store its commit position.
    assertThat(now.get("put allocated")).isLessThanOrEqualTo(13_000);
    assertThat(now.get("get allocated")).isLessThanOrEqualTo(4_000);
    for (String what : List.of("messages", "bytes", "allocated")) {
      assertThat(now.get("transaction " + what))
          .as(what)
          .isLessThan((what.equals("allocated") ? 1.15 : 1.1) * now.get("update " + what));
    }
    before.forEach(
        (what, count) -> assertThat(now.get(what)).as(what).isCloseTo(count, withPercentage(10)));
  }

  @Test
  void onlyTheLeaderReadsARecordAndEachReplicaWritesOnce() {
    CostBenchmark ring = new CostBenchmark(this::counting);
    calls.forEach(Map::clear);

    for (int i = 0; i < OPERATIONS; i++) {
      ring.once(
          (node, done) ->
              StoreLayer.store(node)
                  .put("key", Bytes.utf8("value"), WriteCondition.NONE, done::accept),
          APPLYING);
    }

    assertThat(calls("record")).containsExactlyInAnyOrder(OPERATIONS, 0, 0);
    assertThat(calls("commit")).containsOnly(0);
    // Twice a second, a node also saves what it knows of the other disks.
    assertThat(calls("commitAhead"))
        .allSatisfy(writes -> assertThat(writes).isBetween(OPERATIONS, OPERATIONS * 6 / 5));
  }

  @Test
  void theKeysOfOneArcShareAnEntry() {
    CostBenchmark ring = new CostBenchmark(UnaryOperator.identity());
    List<ArcStatus> arcs = ring.stacks().get(0).records().arcs();
    List<Write> all =
        IntStream.range(0, 60)
            .mapToObj(
                i -> new Write("key " + i, WriteCondition.NONE, Optional.of(Bytes.utf8("value"))))
            .toList();
    List<Write> near =
        all.stream().filter(write -> arcs.get(0).arc().contains(Id.ofKey(write.key()))).toList();

    assertThat(entries(ring, (node, done) -> StoreLayer.store(node).writeAll(all, done::accept)))
        .isEqualTo(arcs.size());
    assertThat(entries(ring, transaction(near))).isEqualTo(1);
    // Each arc prepares and applies. The primary also commits, and is applied last.
    assertThat(entries(ring, transaction(all))).isEqualTo(2L * arcs.size() + 2);
    assertThat(entries(ring, ring::transact)).isEqualTo(entries(ring, ring::update));
  }

  private static CostBenchmark.Operation transaction(List<Write> writes) {
    return (node, done) ->
        StoreLayer.store(node)
            .<Boolean>transact(
                (reader, decided) ->
                    decided.accept(new TransactionBody.Decision<>(writes, Result.ok(true))),
                done::accept);
  }

  @Test
  void aPutEntersNoClassOfTransactionsEntitiesOrLedgers() throws Exception {
    assertThat(EnteredClasses.of(Puts.class, "io.kringle.*"))
        .contains(
            "io.kringle.replication.records.RecordWriter", "io.kringle.replication.raft.LogApplier")
        .filteredOn(name -> name.matches("(?i).*(transaction|intent|[.]entit|ledger).*"))
        .isEmpty();
  }

  /** Makes a few puts. */
  static final class Puts {
    private Puts() {}

    public static void main(String[] arguments) {
      CostBenchmark ring = new CostBenchmark(UnaryOperator.identity());
      ring.once(ring::put, APPLYING);
      EnteredClasses.begin();
      for (int i = 0; i < 3; i++) {
        ring.once(ring::put, APPLYING);
      }
      EnteredClasses.end();
    }
  }
}
