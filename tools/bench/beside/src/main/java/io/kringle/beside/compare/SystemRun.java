package io.kringle.beside.compare;

import io.kringle.bench.OtherProcess;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.Rounds;
import io.kringle.bench.report.Contender;
import io.kringle.bench.report.Turns;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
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

/**
 * Starts one system and generates its load, in a JVM of its own. {@link SetupRun} requests each
 * turn with a line such as {@code get 3}, and the response is a line such as {@code rate=950.0
 * p50-ms=1.2}.
 */
final class SystemRun {
  /** The request for the system's name and version. */
  static final String VERSION = "version";

  /** A thousand prefixes with ten keys each. */
  private static final List<String> KEYS =
      IntStream.range(0, 10_000).mapToObj(i -> "user/" + i / 10 + "/" + i % 10).toList();

  private final ComparisonOptions options;
  private final Deployment deployment;
  private final List<SubscriberLog> subscribers = new ArrayList<>();
  private final byte[] value = new byte[Load.PAYLOAD];
  private final Map<Workload, YcsbWorkload> ycsb = new EnumMap<>(Workload.class);
  private final Set<String> loadedTables = new HashSet<>();
  private final Retries retries = new Retries();
  private Cluster cluster;
  private MillionRecords million;

  private SystemRun(ComparisonOptions options, Deployment deployment) {
    this.options = options;
    this.deployment = deployment;
    new Random(1).nextBytes(value);
  }

  /** Takes the system, a directory for its data, and the options of {@link Comparison}. */
  public static void main(String[] arguments) throws IOException {
    Deployment deployment =
        new Deployment(
            Contender.withId(arguments[0]),
            Files.createDirectory(Path.of(arguments[1], arguments[0])),
            FreeAddresses.of(2 * Cluster.MEMBERS));
    int exitCode = 1;
    try {
      List<String> words = List.of(arguments).subList(2, arguments.length);
      SystemRun run = new SystemRun(ComparisonOptions.parse(words), deployment);
      deployment.prepare();
      OtherProcess.serveAs("ready", run::respond);
      exitCode = 0;
    } catch (Exception | LinkageError | OutOfMemoryError failure) {
      failure.printStackTrace();
      deployment.printLogs();
    } finally {
      List<ProcessHandle> members = ProcessHandle.current().children().toList();
      // Redis rewrites its file in a process of its own.
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      members.forEach(member -> member.onExit().join());
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private String respond(String request) {
    if (request.equals(VERSION)) {
      return cluster.version();
    }
    String[] words = request.split(" ");
    try {
      return run(Workload.withId(words[0]), Integer.parseInt(words[1]));
    } catch (Exception failure) {
      throw new IllegalStateException(deployment.system().id() + " failed in " + request, failure);
    }
  }

  private String run(Workload workload, int round) throws Exception {
    Duration length = workload.length.multipliedBy(round == Turns.WARM_UP ? 3 : 1);
    return switch (workload) {
      case START -> metric("seconds", startSeconds()) + " " + cold(length);
      case GET -> saturate(length, this::get);
      case PUT -> saturate(length, this::put);
      case UPDATE -> saturate(length, () -> cluster.update(key(), SystemRun::increment));
      case ONE_GET -> metrics(drive(1, length, this::get));
      case ONE_PUT -> metrics(drive(1, length, this::put));
      case TOPIC -> metrics(publish(Duration.ZERO, length));
      case DELIVERY -> metrics(publish(Duration.ofMillis(1), length));
      case LIST -> metrics(drive(1, length, this::list));
      case MEMORY, MILLION_MEMORY -> metric("mib", largestMemberMib());
      case YCSB_A, YCSB_B, YCSB_C, YCSB_D, YCSB_E, YCSB_F -> saturate(length, ycsb(workload)::next);
      case MILLION_LOAD -> metric("rate", million.loadShare()) + failures(retries.takeCount());
      case MILLION_GET -> saturate(length, million::get);
      case MILLION_PUT -> saturate(length, million::put);
      case MILLION_MIX -> saturate(length, million::getOrPut);
    };
  }

  private double startSeconds() throws Exception {
    long start = System.nanoTime();
    cluster = deployment.join(0);
    Load.preload(1, first -> put());
    double seconds = (System.nanoTime() - start) / 1e9;
    million = new MillionRecords(cluster, retries, options.scale());
    for (int member = 0; member < Cluster.MEMBERS; member++) {
      subscribers.add(deployment.deliveries(member));
    }
    return seconds;
  }

  /** Measures the first writes, which also warm the system up, and then stores all keys. */
  private String cold(Duration window) throws InterruptedException {
    List<Measured> windows = Rounds.run(windows(), () -> drive(Load.SATURATING, window, this::put));
    Load.preload(KEYS.size(), key -> retries.run(() -> cluster.put(KEYS.get(key), value)));
    if (!Arrays.equals(get().toCompletableFuture().join(), value)) {
      throw new IllegalStateException("a get did not return the value that was put");
    }
    List<String> rates = new ArrayList<>();
    long failures = retries.takeCount();
    for (Measured each : windows) {
      failures += reportFailures(each);
      rates.add(metric("rate-" + (rates.size() + 1), each.rate()));
    }
    return String.join(" ", rates) + failures(failures);
  }

  /** Returns the length of the cold phase, which lasts until the system's rate stops rising. */
  private int windows() {
    return switch (deployment.system()) {
      case KRINGLE_FSYNC, KRINGLE_OS, KRINGLE_EMBEDDED -> 6;
      case HAZELCAST -> 3;
      case ETCD, REDIS_ALWAYS, REDIS_EVERYSEC, NATS -> 2;
    };
  }

  private CompletionStage<byte[]> get() {
    return cluster.get(key());
  }

  private CompletionStage<?> put() {
    return cluster.put(key(), value);
  }

  private String saturate(Duration length, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return metrics(drive(Load.SATURATING, length, operation));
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
    return Load.onLoop(cluster.scan(prefix, prefix, 100))
        .thenAccept(values -> {
          if (values.size() != 10) {
            throw new IllegalStateException(prefix + " listed " + values.size() + " keys");
          }
        });
  }

  private YcsbWorkload ycsb(Workload name) throws Exception {
    if (!ycsb.containsKey(name)) {
      YcsbWorkload workload = new YcsbWorkload(name.id(), cluster);
      if (loadedTables.add(workload.table())) {
        workload.load();
      }
      ycsb.put(name, workload);
    }
    return ycsb.get(name);
  }

  /** Returns the resident memory of the largest member that generates no load. */
  private static double largestMemberMib() throws IOException {
    List<String> pids = ProcessHandle.current().children().map(each -> "" + each.pid()).toList();
    Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", String.join(",", pids)).start();
    Stream<String> kibibytes = ps.inputReader().lines().map(String::strip);
    return kibibytes.mapToLong(Long::parseLong).max().orElseThrow() / 1024.0;
  }

  private static String metrics(Measured round) {
    return String.join(
            " ",
            metric("rate", round.rate()),
            metric("p50-ms", round.micros(50) / 1e3),
            metric("p99-ms", round.micros(99) / 1e3))
        + failures(reportFailures(round));
  }

  private static long reportFailures(Measured round) {
    round.firstFailure().ifPresent(first -> System.err.println("an operation failed: " + first));
    return round.failures();
  }

  private static String failures(long count) {
    return count == 0 ? "" : " " + metric(Turns.FAILURES, count);
  }

  private static String metric(String name, double value) {
    return String.format(Locale.ROOT, "%s=%.4f", name, value);
  }
}
