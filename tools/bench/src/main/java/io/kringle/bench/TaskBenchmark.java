package io.kringle.bench;

import io.kringle.Durability;
import io.kringle.EnqueuedTask;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.TaskState;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Measures the throughput of a queue: tasks of 100 bytes that do nothing, enqueued by one of three
 * nodes in three processes and run by all of them, until the last outcome is recorded. The
 * yardsticks are writes of records, and messages of a topic with a subscriber at each node, by the
 * same node; they can be left out. Prints rounds in turn, and medians. With {@code --waiting}, the
 * last rounds are repeated behind so many tasks that are due.
 */
public final class TaskBenchmark {
  private static final int WARM_UP_IN_FLIGHT = 64;
  private static final int KEYS = 10_000;
  private static final int CONCURRENCY = 256;
  private static final Duration SETTLE = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  private static final String TOPIC = "topic";
  private static final String QUEUE = "queue";
  private static final String YARDSTICKS = "yardsticks";
  private static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

  static {
    DEFAULTS.put("durability", "os");
    DEFAULTS.put("in-flight", "1,64");
    DEFAULTS.put("warm-up", "4");
    DEFAULTS.put("rounds", "5");
    DEFAULTS.put("millis", "1500");
    DEFAULTS.put(YARDSTICKS, "true");
    DEFAULTS.put("waiting", "0");
  }

  private final BenchRing ring;
  private final BenchOptions arguments;
  private final String durability;
  private final boolean yardsticks;
  private final KringleQueue<byte[]> queue;
  private final List<String> nodes = new ArrayList<>();
  private String last = "";
  private int written;

  private TaskBenchmark(BenchRing ring, BenchOptions arguments, String durability) {
    this.ring = ring;
    this.arguments = arguments;
    this.durability = durability;
    this.yardsticks = Boolean.parseBoolean(arguments.text(YARDSTICKS));
    this.queue = ring.node().tasks().queue(QUEUE, byte[].class);
  }

  /** Runs it. */
  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions arguments = BenchOptions.of(given, DEFAULTS);
    System.out.println(Machine.describe());
    Class<?> worker =
        Boolean.parseBoolean(arguments.text(YARDSTICKS)) ? Subscriber.class : Worker.class;
    for (String durability : arguments.texts("durability")) {
      Durability level = Durability.valueOf(durability.toUpperCase(Locale.ROOT));
      try (BenchRing ring = BenchRing.start(worker, level, BenchRing.COPIES, BenchRing.COPIES)) {
        new TaskBenchmark(ring, arguments, durability).measure();
      }
    }
  }

  /** What runs in the other processes: a node that works. */
  static final class Worker {
    private Worker() {}

    /** As {@link BenchRing.Node#main}. */
    public static void main(String[] given) throws IOException {
      BenchRing.Node.serve(given, TaskBenchmark::work);
    }
  }

  /** The same with a subscriber, for the yardstick. */
  static final class Subscriber {
    private Subscriber() {}

    /** As {@link BenchRing.Node#main}. */
    public static void main(String[] given) throws IOException {
      BenchRing.Node.serve(given, TaskBenchmark::subscribeAndWork);
    }
  }

  private static void subscribeAndWork(Kringle node) {
    TopicBenchmark.subscribe(node, TOPIC);
    work(node);
  }

  private static void work(Kringle node) {
    Arrivals arrivals = Arrivals.at(node, QUEUE);
    CompletionStage<Optional<?>> done = CompletableFuture.completedFuture(Optional.empty());
    node.tasks()
        .queue(QUEUE, byte[].class)
        .workAsync(
            (task, run) -> {
              arrivals.came(task, 0);
              return done;
            },
            CONCURRENCY);
  }

  /**
   * One round.
   *
   * @param enqueued the tasks as they were acknowledged
   * @param done the same, until the last outcome was recorded; latencies are from enqueue to start
   */
  private record Round(
      Load.Measured put, Load.Measured published, Load.Measured enqueued, Load.Measured done) {}

  private void measure() throws InterruptedException {
    ring.await(sample -> true, SETTLE);
    if (yardsticks) {
      subscribeAndWork(ring.node());
    } else {
      work(ring.node());
    }
    nodes.add(ring.node().id());
    ring.others().forEach(other -> nodes.add(other.id()));
    for (int i = 0; i < arguments.number("warm-up"); i++) {
      round(WARM_UP_IN_FLIGHT);
    }
    Load.Measured median = Load.Measured.NOTHING;
    List<Integer> levels = arguments.numbers("in-flight");
    for (int inFlight : levels) {
      List<Round> rounds = new ArrayList<>();
      for (int i = 0; i < arguments.number("rounds"); i++) {
        rounds.add(round(inFlight));
      }
      rounds.sort(Comparator.comparingDouble(round -> round.done().rate()));
      median = rounds.get(rounds.size() / 2).done();
      print(inFlight, rounds);
    }
    if (arguments.number("waiting") > 0) {
      measureBehindBacklog(levels.get(levels.size() - 1), median.rate());
    }
  }

  /** The workers run old tasks while new ones are enqueued, so the two rates differ. */
  private void measureBehindBacklog(int inFlight, double rateWithout) throws InterruptedException {
    queue.pause().toCompletableFuture().join();
    new TaskSource(queue, 0).add(arguments.number("waiting"));
    queue.resume().toCompletableFuture().join();
    takeBegun();
    long begin = System.nanoTime();
    Duration length =
        Duration.ofMillis(arguments.number("millis")).multipliedBy(arguments.number("rounds"));
    Load.Measured enqueued = new Load(inFlight, length).drive(ring.node(), this::enqueue);
    double run = takeBegun() * 1e9 / (System.nanoTime() - begin);
    System.out.printf(
        Locale.ROOT,
        "result what=tasks-behind-backlog durability=%s in-flight=%d still-waiting=%d run=%.0f"
            + " enqueued=%.0f run-ratio=%.2f enqueued-ratio=%.2f%n",
        durability,
        inFlight,
        queue.status().toCompletableFuture().join().waiting(),
        run,
        enqueued.rate(),
        run / rateWithout,
        enqueued.rate() / rateWithout);
  }

  /** How many tasks have begun at all nodes since this was asked last. */
  private long takeBegun() {
    return nodes.stream().mapToLong(id -> Arrivals.take(ring.node(), id, QUEUE).count()).sum();
  }

  private Round round(int inFlight) throws InterruptedException {
    Duration length = Duration.ofMillis(arguments.number("millis"));
    Load.Measured put = yardstick(inFlight, length, this::put);
    Load.Measured published = yardstick(inFlight, length, this::publish);
    if (yardsticks) {
      nodes.forEach(id -> Arrivals.take(ring.node(), id, TOPIC));
    }
    takeBegun();
    long processorBegin = ProcessorTime.nanos();
    long begin = System.nanoTime();
    Load load = new Load(inFlight, length);
    Load.Measured enqueued = load.drive(ring.node(), this::enqueue);
    long expected = load.answered();
    long count = 0;
    List<long[]> latencies = new ArrayList<>();
    while (count < expected) {
      Pause.of(POLL_INTERVAL);
      for (String id : nodes) {
        Arrivals.Heard heard = Arrivals.take(ring.node(), id, QUEUE);
        count += heard.count();
        long[] some = new long[heard.latencies().remaining()];
        heard.latencies().get(some);
        latencies.add(some);
      }
    }
    while (!isDone(last)) {
      Pause.of(POLL_INTERVAL);
    }
    long nanos = System.nanoTime() - begin;
    long[] sorted = latencies.stream().flatMapToLong(java.util.Arrays::stream).sorted().toArray();
    return new Round(
        put,
        published,
        enqueued,
        Load.Measured.of(count, nanos, sorted, ProcessorTime.nanos() - processorBegin));
  }

  private Load.Measured yardstick(
      int inFlight, Duration length, Function<Load, CompletionStage<?>> operation)
      throws InterruptedException {
    return yardsticks
        ? new Load(inFlight, length).drive(ring.node(), operation)
        : Load.Measured.NOTHING;
  }

  private boolean isDone(String id) {
    return queue
        .find(id)
        .toCompletableFuture()
        .join()
        .filter(task -> task.state() == TaskState.DONE)
        .isPresent();
  }

  private static byte[] stamped() {
    byte[] body = new byte[Load.PAYLOAD];
    ByteBuffer.wrap(body).putLong(System.nanoTime());
    return body;
  }

  private CompletionStage<?> enqueue(Load load) {
    return queue.enqueue(stamped()).thenApply(this::enqueued);
  }

  private EnqueuedTask enqueued(EnqueuedTask task) {
    last = task.id();
    return task;
  }

  private CompletionStage<?> publish(Load load) {
    return ring.node().topics().publish(TOPIC, stamped());
  }

  private CompletionStage<?> put(Load load) {
    written = (written + 1) % KEYS;
    return ring.node().store().put("key-" + written, load.payload());
  }

  private void print(int inFlight, List<Round> rounds) {
    for (Round round : rounds) {
      if (yardsticks) {
        line(inFlight, "put", round.put());
        line(inFlight, "published", round.published());
      }
      line(inFlight, "enqueued", round.enqueued());
      line(inFlight, "done", round.done());
    }
    Round median = rounds.get(rounds.size() / 2);
    double ofPublishing =
        Percentiles.median(rounds, round -> round.done().rate() / round.published().rate());
    System.out.printf(
        Locale.ROOT,
        "result what=tasks durability=%s in-flight=%d done=%.0f published=%.0f put=%.0f"
            + " of-publishing=%.2f enqueue-us=%.1f enqueue-p99-us=%.1f put-us=%.1f start-us=%.1f"
            + " start-p99-us=%.1f cpu-us=%.1f load=%.1f%n",
        durability,
        inFlight,
        median.done().rate(),
        median.published().rate(),
        median.put().rate(),
        ofPublishing,
        median.enqueued().medianMicros(),
        median.enqueued().p99Micros(),
        median.put().medianMicros(),
        median.done().medianMicros(),
        median.done().p99Micros(),
        median.done().processorMicros(),
        Machine.load());
  }

  private void line(int inFlight, String what, Load.Measured measured) {
    System.out.printf(
        Locale.ROOT, "%-6s %2d in flight: %-9s %s%n", durability, inFlight, what, measured);
  }
}
