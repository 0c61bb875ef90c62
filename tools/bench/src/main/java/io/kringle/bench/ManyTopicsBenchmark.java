package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.Retention;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.ProcessorTime;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Compares the throughput of many topics with that of one. One of three nodes in three processes
 * publishes messages of 100 bytes, each to a random topic, and every node subscribes to every
 * topic. Rounds with one topic and with many alternate. A round lasts until its last delivery.
 *
 * <p>The further topics retain few messages, so that they fit in memory and are trimmed on every
 * append, as topics are in the long run.
 */
public final class ManyTopicsBenchmark {
  private static final double TARGET = 0.5;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration MAX_ROUND = Duration.ofSeconds(20);

  /** The retention of the first topic, whose subscribers fall behind its publisher in a round. */
  private static final int MAX_LAG = 200_000;

  private static final String COUNT = "count";
  private static final String DEFAULTS =
      "--topics 1000 --retain 100 --durability memory --in-flight 64,512 --warm-up 15 --rounds 5"
          + " --millis 1000";

  private final BenchRing ring;
  private final BenchOptions options;
  private final UnaryOperator<String> subscriber;
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<String> topics;
  private long published;

  private ManyTopicsBenchmark(BenchRing ring, BenchOptions options) {
    this.ring = ring;
    this.options = options;
    this.subscriber = subscriber(ring.node());
    this.topics = names(options.number("topics"));
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    BenchRing.measure(
        NodeRole.MANY_SUBSCRIBERS,
        options.text("durability"),
        ring -> new ManyTopicsBenchmark(ring, options).measure());
  }

  /** The first topic is the one that is measured alone. Another node leads it. */
  private static List<String> names(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> i == 0 ? TopicBenchmark.TOPIC : "topic-" + i)
        .toList();
  }

  /**
   * Returns a node's commands: a number subscribes to that many topics, and {@value #COUNT} does
   * nothing. The response is the number of messages delivered so far.
   */
  static UnaryOperator<String> subscriber(Kringle node) {
    AtomicLong delivered = new AtomicLong();
    return command -> {
      if (!command.equals(COUNT)) {
        names(Integer.parseInt(command)).stream()
            .map(topic -> node.topics().subscribe(topic, message -> delivered.incrementAndGet()))
            .toList()
            .forEach(Stages::await);
      }
      return delivered.toString();
    };
  }

  /** Sends a command to every node, and returns the lowest number of deliveries. */
  private long askAll(String command) throws IOException {
    long lowest = Long.parseLong(subscriber.apply(command));
    for (BenchRing.Other other : ring.others()) {
      lowest = Math.min(lowest, Long.parseLong(other.process().ask(command)));
    }
    return lowest;
  }

  private record Round(Load.Measured one, Load.Measured many) {
    double ratio() {
      return many.rate() / one.rate();
    }
  }

  private boolean measure() throws IOException, InterruptedException {
    askAll(Integer.toString(topics.size()));
    topics.stream()
        .map(topic -> ring.node().topics().setRetention(topic, retention(topic)))
        .toList()
        .forEach(Stages::await);
    List<Integer> inFlight = options.numbers("in-flight");
    for (int i = 0; i < options.number("warm-up"); i++) {
      round(inFlight.get(i % inFlight.size()));
    }
    boolean holds = true;
    for (int each : inFlight) {
      List<Round> rounds = new ArrayList<>();
      for (int i = 0; i < options.number("rounds"); i++) {
        rounds.add(round(each));
      }
      Round median = Rounds.sortForMedian(rounds, Round::ratio);
      holds &=
          new ResultLine()
              .add("what=many-topics durability=%s", options.text("durability"))
              .add("topics=%d in-flight=%d", topics.size(), each)
              .add("one=%.0f many=%.0f", median.one().rate(), median.many().rate())
              .add("one-cpu-us=%.1f", median.one().processorMicros())
              .add("many-cpu-us=%.1f", median.many().processorMicros())
              .add("ratio=%.2f", median.ratio())
              .printVerdict(median.ratio() >= TARGET);
    }
    return holds;
  }

  private Retention retention(String topic) {
    int items = topic.equals(topics.get(0)) ? MAX_LAG : options.number("retain");
    return new Retention(items, Retention.DEFAULT.bytes(), Retention.DEFAULT.age());
  }

  private Round round(int inFlight) throws IOException, InterruptedException {
    return new Round(publish(inFlight, 1), publish(inFlight, topics.size()));
  }

  private Load.Measured publish(int inFlight, int count) throws IOException, InterruptedException {
    long before = published;
    long processorBegin = ProcessorTime.nanos();
    long begin = System.nanoTime();
    Load.Measured acknowledged =
        ring.drive(inFlight, options.millis("millis"), () -> publishToOneOf(count));
    while (askAll(COUNT) < published) {
      if (System.nanoTime() - begin > MAX_ROUND.toNanos()) {
        throw new IllegalStateException(
            "a subscriber fell behind the retention; lower --in-flight");
      }
      Pause.of(POLL_INTERVAL);
    }
    long messages = published - before;
    Load.Measured delivered =
        new Load.Measured(
            messages * 1e9 / (System.nanoTime() - begin),
            acknowledged.medianMicros(),
            acknowledged.p99Micros(),
            acknowledged.p999Micros(),
            (ProcessorTime.nanos() - processorBegin) / 1e3 / messages);
    delivered.print(options.text("durability"), inFlight, count + " topics");
    return delivered;
  }

  private CompletionStage<?> publishToOneOf(int count) {
    published++;
    return ring.node().topics().publish(topics.get(random.nextInt(count)), Load.payload());
  }
}
