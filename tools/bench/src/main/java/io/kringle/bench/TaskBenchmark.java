package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.TaskState;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ProcessorTime;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Measures the throughput of a queue. One of three nodes in three processes enqueues no-op tasks of
 * 100 bytes, and all nodes run them. The optional baselines ({@code --yardsticks}) are record
 * writes and messages to a topic with a subscriber at each node. With {@code --waiting}, the last
 * rounds are repeated behind a backlog of that many due tasks.
 */
public final class TaskBenchmark {
  /** Stands for a baseline that was not measured; its rate is not a number. */
  private static final Measured NOTHING = Measured.of(0, 0, 0, LongStream.empty());

  private static final int KEYS = 10_000;
  private static final int CONCURRENCY = 256;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  static final String QUEUE = "queue";
  private static final String DEFAULTS =
      "--durability os --in-flight 1,64 --warm-up 4 --rounds 5"
          + " --millis 1500 --yardsticks true --waiting 0";

  private final BenchRing ring;
  private final BenchOptions options;
  private final String durability;
  private final boolean yardsticks;
  private final KringleQueue<byte[]> queue;
  private String last = "";
  private int written;

  private TaskBenchmark(BenchRing ring, BenchOptions options, String durability) {
    this.ring = ring;
    this.options = options;
    this.durability = durability;
    this.yardsticks = role(options) == NodeRole.SUBSCRIBING_WORKER;
    this.queue = ring.node().tasks().queue(QUEUE, byte[].class);
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    for (String durability : options.texts("durability")) {
      try (BenchRing ring = BenchRing.ofThree(role(options), durability)) {
        new TaskBenchmark(ring, options, durability).measure();
      }
    }
  }

  private static NodeRole role(BenchOptions options) {
    return Boolean.parseBoolean(options.text("yardsticks"))
        ? NodeRole.SUBSCRIBING_WORKER
        : NodeRole.WORKER;
  }

  static void work(Kringle node) {
    ArrivalLatencies arrivals = ArrivalLatencies.at(node, QUEUE);
    CompletionStage<Optional<?>> done = CompletableFuture.completedFuture(Optional.empty());
    node.tasks()
        .queue(QUEUE, byte[].class)
        .workAsync(
            (task, run) -> {
              arrivals.record(task);
              return done;
            },
            CONCURRENCY);
  }

  /** {@code done} lasts until the last outcome is recorded; its latencies are enqueue to start. */
  private record Round(Measured put, Measured published, Measured enqueued, Measured done) {}

  private void measure() throws InterruptedException {
    if (yardsticks) {
      TopicBenchmark.subscribe(ring.node(), 1);
    }
    work(ring.node());
    Rounds.run(options.number("warm-up"), () -> round(Load.SATURATING));
    Measured median = NOTHING;
    List<Integer> levels = options.numbers("in-flight");
    for (int inFlight : levels) {
      List<Round> rounds = Rounds.run(options.number("rounds"), () -> round(inFlight));
      Round middle = Rounds.sortForMedian(rounds, round -> round.done().rate());
      print(inFlight, rounds, middle);
      median = middle.done();
    }
    if (options.number("waiting") > 0) {
      measureBehindBacklog(levels.getLast(), median.rate());
    }
  }

  /** The workers run old tasks while new ones are enqueued, so the two rates differ. */
  private void measureBehindBacklog(int inFlight, double rateWithout) throws InterruptedException {
    queue.pause().await();
    long emptyHeap = Machine.usedHeapMib();
    Load.preload(options.number("waiting"), number -> queue.enqueue(Load.stamped()));
    long addedHeap = Machine.usedHeapMib() - emptyHeap;
    queue.resume().await();
    takeBegun();
    long begin = System.nanoTime();
    Duration length = options.millis("millis").multipliedBy(options.number("rounds"));
    Measured enqueued = ring.drive(inFlight, length, this::enqueue);
    double run = takeBegun() * 1e9 / (System.nanoTime() - begin);
    new ResultLine()
        .add("what=tasks-behind-backlog durability=%s in-flight=%d", durability, inFlight)
        .add("still-waiting=%d added-heap-mib=%d", queue.status().await().waiting(), addedHeap)
        .add("run=%.0f enqueued=%.0f", run, enqueued.rate())
        .add("run-ratio=%.2f enqueued-ratio=%.2f", run / rateWithout, enqueued.rate() / rateWithout)
        .print();
  }

  /** Counts the tasks that started at any node since the previous call. */
  private long takeBegun() {
    return ArrivalLatencies.count(ArrivalLatencies.takeAll(ring, QUEUE));
  }

  private Round round(int inFlight) throws InterruptedException {
    Duration length = options.millis("millis");
    Measured put = yardstick(inFlight, length, this::put);
    Measured published = yardstick(inFlight, length, this::publish);
    if (yardsticks) {
      ArrivalLatencies.takeAll(ring, TopicBenchmark.TOPIC);
    }
    takeBegun();
    long processorBegin = ProcessorTime.nanos();
    long begin = System.nanoTime();
    Measured enqueued = ring.drive(inFlight, length, this::enqueue);
    List<ArrivalLatencies.Batch> batches = ArrivalLatencies.await(ring, QUEUE, enqueued.count());
    while (!isDone(last)) {
      Pause.of(POLL_INTERVAL);
    }
    Measured done = ArrivalLatencies.summarize(batches, begin, processorBegin);
    return new Round(put, published, enqueued, done);
  }

  private Measured yardstick(int inFlight, Duration length, Supplier<CompletionStage<?>> operation)
      throws InterruptedException {
    return yardsticks ? ring.drive(inFlight, length, operation) : NOTHING;
  }

  private boolean isDone(String id) {
    return queue.find(id).await().filter(task -> task.state() == TaskState.DONE).isPresent();
  }

  private CompletionStage<?> enqueue() {
    return queue.enqueue(Load.stamped()).onLoop().thenAccept(task -> last = task.id());
  }

  private CompletionStage<?> publish() {
    return ring.node().topics().publish(TopicBenchmark.TOPIC, Load.stamped());
  }

  private CompletionStage<?> put() {
    written = (written + 1) % KEYS;
    return ring.node().store().put("key-" + written, Load.payload());
  }

  private void print(int inFlight, List<Round> rounds, Round median) {
    for (Round round : rounds) {
      if (yardsticks) {
        round.put().print(durability, inFlight, "put");
        round.published().print(durability, inFlight, "published");
      }
      round.enqueued().print(durability, inFlight, "enqueued");
      round.done().print(durability, inFlight, "done");
    }
    Measured done = median.done();
    Measured enqueued = median.enqueued();
    double ofPublishing =
        Rounds.median(rounds, round -> round.done().rate() / round.published().rate());
    new ResultLine()
        .add("what=tasks durability=%s in-flight=%d done=%.0f", durability, inFlight, done.rate())
        .add("published=%.0f put=%.0f", median.published().rate(), median.put().rate())
        .add("of-publishing=%.2f enqueue-us=%.1f", ofPublishing, enqueued.micros(50))
        .add("enqueue-p99-us=%.1f put-us=%.1f", enqueued.micros(99), median.put().micros(50))
        .add("start-us=%.1f start-p99-us=%.1f", done.micros(50), done.micros(99))
        .add("cpu-us=%.1f", done.processorMicros())
        .printWithLoad();
  }
}
