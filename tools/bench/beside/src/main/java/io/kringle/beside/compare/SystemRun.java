package io.kringle.beside.compare;

import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.report.ComparisonResults;
import io.kringle.bench.report.ComparisonResults.Row;
import io.kringle.bench.report.Contender;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Starts one system and measures it, in a JVM of its own, and adds the results to the CSV file. */
final class SystemRun {
  /** Workloads that take turns, so that a slow phase of the machine does not distort just one. */
  private static final List<String> BASIC =
      List.of("get", "put", "update", "one-get", "one-put", "topic", "delivery", "list");

  private static final List<String> YCSB =
      List.of("ycsb-a", "ycsb-b", "ycsb-c", "ycsb-f", "ycsb-d", "ycsb-e");

  static final List<String> WORKLOADS =
      Stream.of(List.of("start", "cold", "memory"), BASIC, YCSB).flatMap(List::stream).toList();

  private static final int ROUNDS = 3;
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final Duration WARM_UP = Duration.ofSeconds(2);
  private static final Duration ROUND = Duration.ofMillis(1_200);

  /** A thousand prefixes with ten keys each. */
  private static final List<String> KEYS =
      IntStream.range(0, 10_000).mapToObj(i -> "user/" + i / 10 + "/" + i % 10).toList();

  private final ComparisonOptions options;
  private final Deployment deployment;
  private final List<SubscriberLog> subscribers = new ArrayList<>();
  private final List<Row> rows = new ArrayList<>();
  private final byte[] value = new byte[Load.PAYLOAD];
  private final List<String> selected;
  private Cluster cluster;

  private SystemRun(ComparisonOptions options, Deployment deployment) {
    this.options = options;
    this.deployment = deployment;
    selected = options.workloads().stream().filter(this::isSupported).toList();
    new Random(1).nextBytes(value);
  }

  /** Takes the system's name, followed by the options of {@link Comparison}. */
  public static void main(String[] arguments) throws IOException {
    Deployment deployment =
        new Deployment(
            Contender.valueOf(arguments[0]),
            Files.createTempDirectory("cluster"),
            FreeAddresses.of(2 * Cluster.MEMBERS));
    int exitCode = 1;
    try {
      List<String> words = List.of(arguments).subList(1, arguments.length);
      new SystemRun(ComparisonOptions.parse(words), deployment).run();
      exitCode = 0;
    } catch (Exception | LinkageError failure) {
      failure.printStackTrace();
      deployment.printLogs();
    } finally {
      for (ProcessHandle member : ProcessHandle.current().children().toList()) {
        member.destroyForcibly();
        member.onExit().join();
      }
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private boolean isSupported(String workload) {
    boolean scans = workload.equals("list") || workload.equals("ycsb-e");
    boolean topics = workload.equals("topic") || workload.equals("delivery");
    return switch (deployment.system()) {
      case KRINGLE, KRINGLE_EMBEDDED -> true;
      case KRINGLE_FSYNC, ETCD -> !topics;
      case HAZELCAST, REDIS, NATS -> !scans;
    };
  }

  /** Returns the length of the cold phase, which is longer where the members have to compile. */
  private int windows() {
    return switch (deployment.system()) {
      case KRINGLE, KRINGLE_FSYNC, KRINGLE_EMBEDDED, HAZELCAST -> 6;
      case REDIS, NATS, ETCD -> 3;
    };
  }

  private void run() throws Exception {
    if (selected.isEmpty()) {
      return;
    }
    deployment.prepare();
    long start = System.nanoTime();
    cluster = deployment.join(0);
    cluster.put(KEYS.get(0), value).toCompletableFuture().join();
    add("start", "seconds", (System.nanoTime() - start) / 1e9);

    // Runs even if it is not selected, as the warm-up of the other workloads.
    for (int window = 1; window <= windows(); window++) {
      Measured round = run("put", WINDOW);
      add("cold", "rate-" + window, round.rate());
      addFailures("cold", List.of(round));
    }
    Load.preload(KEYS.size(), key -> cluster.put(KEYS.get(key), value));
    if (!Arrays.equals(cluster.get(key()).toCompletableFuture().join(), value)) {
      throw new IllegalStateException("a get did not return the value that was put");
    }
    for (int member = 0; member < Cluster.MEMBERS; member++) {
      subscribers.add(deployment.deliveries(member));
    }

    Map<String, List<Measured>> rounds = new LinkedHashMap<>();
    for (int round = 0; round <= ROUNDS; round++) {
      for (String workload : BASIC.stream().filter(selected::contains).toList()) {
        Measured result = run(workload, round == 0 ? WARM_UP : ROUND);
        rounds.computeIfAbsent(workload, first -> new ArrayList<>()).add(result);
      }
    }
    rounds.forEach(this::summarize);
    add("memory", "mib", largestMemberMib());
    try {
      runYcsb();
    } finally {
      ComparisonResults.read(options.csv()).with(rows).write(options.csv());
    }
  }

  private Measured run(String workload, Duration length) throws InterruptedException {
    int inFlight = workload.startsWith("one-") ? 1 : Load.SATURATING;
    return switch (workload) {
      case "get", "one-get" -> drive(inFlight, length, () -> cluster.get(key()));
      case "put", "one-put" -> drive(inFlight, length, () -> cluster.put(key(), value));
      case "update" -> drive(inFlight, length, () -> cluster.update(key(), SystemRun::increment));
      case "topic" -> publish(Duration.ZERO, length);
      case "delivery" -> publish(Duration.ofMillis(1), length);
      case "list" -> drive(1, length, this::list);
      default -> throw new IllegalArgumentException(workload + " is not a basic workload");
    };
  }

  private Measured drive(int inFlight, Duration length, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return Load.closedLoop(inFlight, options.scaled(length), Load.THREADS, operation);
  }

  private Measured publish(Duration interval, Duration length) {
    long[] before = subscribers.stream().mapToLong(SubscriberLog::count).toArray();
    LongSupplier delivered =
        () ->
            IntStream.range(0, before.length)
                .mapToLong(i -> subscribers.get(i).count() - before[i])
                .min()
                .orElseThrow();
    Measured round =
        Load.publish(
            interval, options.scaled(length), () -> cluster.publish(Load.stamped()), delivered);
    for (int i = 0; i < before.length; i++) {
      subscribers.get(i).addLatencies(before[i], round.latencies());
    }
    return round;
  }

  private static String key() {
    return KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size()));
  }

  private static byte[] increment(byte[] old) {
    return ByteBuffer.wrap(old.clone()).putLong(ByteBuffer.wrap(old).getLong() + 1).array();
  }

  private CompletionStage<?> list() {
    String prefix = "user/" + ThreadLocalRandom.current().nextInt(KEYS.size() / 10) + "/";
    return cluster
        .scan(prefix, prefix, 100)
        .thenAccept(
            values -> {
              if (values.size() != 10) {
                throw new IllegalStateException(prefix + " listed " + values.size() + " keys");
              }
            });
  }

  private void runYcsb() throws Exception {
    Set<String> loaded = new HashSet<>();
    for (String name : YCSB.stream().filter(selected::contains).toList()) {
      YcsbWorkload workload = new YcsbWorkload(name, cluster);
      if (loaded.add(workload.table())) {
        workload.load();
      }
      List<Measured> rounds = new ArrayList<>();
      for (int round = 0; round <= ROUNDS; round++) {
        rounds.add(drive(Load.SATURATING, round == 0 ? WARM_UP : ROUND, workload::next));
      }
      summarize(name, rounds);
    }
  }

  /** Returns the resident memory of the largest member that generates no load. */
  private static double largestMemberMib() throws IOException {
    List<String> pids = ProcessHandle.current().children().map(each -> "" + each.pid()).toList();
    Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", String.join(",", pids)).start();
    Stream<String> kibibytes = ps.inputReader().lines().map(String::strip);
    return kibibytes.mapToLong(Long::parseLong).max().orElseThrow() / 1024.0;
  }

  /** Adds the results of a workload, whose first round is the warm-up. */
  private void summarize(String workload, List<Measured> rounds) {
    List<Measured> measured = rounds.subList(1, rounds.size());
    double[] rates = measured.stream().mapToDouble(Measured::rate).sorted().toArray();
    add(workload, "rate", rates[ROUNDS / 2]);
    add(workload, "rate-min", rates[0]);
    add(workload, "rate-max", rates[ROUNDS - 1]);
    Histogram latencies = Measured.histogram();
    measured.forEach(round -> latencies.add(round.latencies()));
    add(workload, "p50-ms", latencies.getValueAtPercentile(50) / 1e6);
    add(workload, "p99-ms", latencies.getValueAtPercentile(99) / 1e6);
    addFailures(workload, rounds);
  }

  private void addFailures(String workload, List<Measured> rounds) {
    long failures = rounds.stream().mapToLong(Measured::failures).sum();
    if (failures > 0) {
      add(workload, "failures", failures);
      rounds.stream()
          .flatMap(round -> round.firstFailure().stream())
          .limit(1)
          .forEach(failure -> System.err.println("an operation failed: " + failure));
    }
  }

  private void add(String workload, String metric, double result) {
    if (selected.contains(workload)) {
      String system = deployment.system().id();
      String date = LocalDate.now().toString();
      rows.add(
          new Row(system, workload, metric, result, cluster.version(), date, options.machine()));
      System.out.printf(Locale.ROOT, "%-14s %-9s %-9s %,12.3f%n", system, workload, metric, result);
    }
  }
}
