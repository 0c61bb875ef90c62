package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.Retention;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Measured;
import io.kringle.bench.measure.ProcessorTime;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Measures the throughput of topics. One of three nodes in three processes publishes messages of
 * 100 bytes, each to a random topic, and every node subscribes to every topic. The baseline is
 * writing records of 100 bytes to the first topic's replicas, since a publish is such a write plus
 * three deliveries.
 */
public final class TopicBenchmark {
  /** The first topic. Node ids are fixed, so the second node always leads it. */
  static final String TOPIC = "topic";

  private static final int KEYS = 64;

  /** The messages that all topics retain together, which bounds the lag of a subscriber. */
  private static final int RETAINED = 200_000;

  private static final int MIN_RETAINED = 100;
  private static final String DEFAULTS =
      "--durability memory,os,fsync --topics 1 --in-flight 1,16,64 --warm-up 8 --rounds 5"
          + " --millis 1500";

  private final BenchRing ring;
  private final BenchOptions options;
  private final String durability;
  private final List<String> topics;
  private final List<String> keys;
  private final SplittableRandom random = new SplittableRandom(1);

  private TopicBenchmark(BenchRing ring, BenchOptions options, String durability) {
    this.ring = ring;
    this.options = options;
    this.durability = durability;
    this.topics = names(options.number("topics"));
    var group = ring.locate(TOPIC).number();
    this.keys = ring.keys("", KEYS, replica -> replica.number().equals(group));
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    for (String durability : options.texts("durability")) {
      try (BenchRing ring = BenchRing.ofThree(NodeRole.SUBSCRIBER, durability)) {
        new TopicBenchmark(ring, options, durability).measure();
      }
    }
  }

  private static List<String> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> i == 0 ? TOPIC : TOPIC + "-" + i).toList();
  }

  /** Returns the command of a child: a number, which subscribes it to that many topics. */
  static UnaryOperator<String> subscriber(Kringle node) {
    return count -> {
      subscribe(node, Integer.parseInt(count));
      return count;
    };
  }

  /** Subscribes a node to a number of topics, and records delivery latencies. */
  static void subscribe(Kringle node, int count) {
    ArrivalLatencies arrivals = ArrivalLatencies.at(node, TOPIC);
    names(count).stream()
        .map(topic -> node.topics().subscribe(topic, message -> arrivals.record(message.payload())))
        .toList()
        .forEach(KringleFuture::await);
  }

  /** {@code delivered} covers all subscribers, with latencies from publish to delivery. */
  private record Round(Measured published, Measured delivered, Measured put) {
    double ratio() {
      return published.rate() / put.rate();
    }
  }

  private void measure() throws IOException, InterruptedException {
    subscribe(ring.node(), topics.size());
    for (BenchRing.Other other : ring.others()) {
      other.process().ask(Integer.toString(topics.size()));
    }
    int items = Math.max(MIN_RETAINED, RETAINED / topics.size());
    Retention retention = new Retention(items, Retention.DEFAULT.bytes(), Retention.DEFAULT.age());
    Load.preload(topics.size(), i -> ring.node().topics().setRetention(topics.get(i), retention));

    Rounds.run(options.number("warm-up"), () -> round(Load.SATURATING));
    for (int inFlight : options.numbers("in-flight")) {
      print(inFlight, Rounds.run(options.number("rounds"), () -> round(inFlight)));
    }
  }

  private Round round(int inFlight) throws InterruptedException {
    Duration length = options.millis("millis");
    Measured put = ring.drive(inFlight, length, this::put);

    long processorBegin = ProcessorTime.nanos();
    long begin = System.nanoTime();
    Measured published = ring.drive(inFlight, length, this::publish);
    List<ArrivalLatencies.Batch> batches =
        ArrivalLatencies.await(ring, TOPIC, published.count() * BenchRing.COPIES);
    return new Round(published, ArrivalLatencies.summarize(batches, begin, processorBegin), put);
  }

  private CompletionStage<?> publish() {
    return ring.node().topics().publish(topics.get(random.nextInt(topics.size())), Load.stamped());
  }

  private CompletionStage<?> put() {
    return ring.node().store().put(keys.get(random.nextInt(KEYS)), Load.payload());
  }

  private void print(int inFlight, List<Round> rounds) {
    Round median = Rounds.sortForMedian(rounds, round -> round.published().rate());
    for (Round round : rounds) {
      round.put().print(durability, inFlight, "put");
      round.published().print(durability, inFlight, "published");
      round.delivered().print(durability, inFlight, "delivered");
    }
    Measured delivered = median.delivered();
    new ResultLine()
        .add("what=topics durability=%s topics=%d", durability, topics.size())
        .add("in-flight=%d", inFlight)
        .add(median.published())
        .add("delivered=%.0f delivery-us=%.1f", delivered.rate(), delivered.micros(50))
        .add("delivery-p99-us=%.1f put=%.0f", delivered.micros(99), median.put().rate())
        .add("ratio=%.2f", Rounds.median(rounds, Round::ratio))
        .printWithLoad();
  }
}
