package io.kringle.bench;

import io.kringle.Kringle;
import io.kringle.NodeInfo;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Percentiles;
import io.kringle.bench.measure.ProcessorTime;
import io.kringle.bench.measure.ResultLine;
import io.kringle.bench.measure.Rounds;
import io.kringle.testkit.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Measures the throughput of one topic. One of three nodes in three processes publishes messages of
 * 100 bytes, each node subscribes, and another node is the topic's root. The baseline is writing
 * records of 100 bytes to the same replicas, since a publish is such a write plus three deliveries.
 */
public final class TopicBenchmark {
  private static final int WARM_UP_IN_FLIGHT = 64;
  private static final int KEYS = 64;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** Node ids are fixed, so the second node always leads this topic. */
  static final String TOPIC = "topic";

  private static final String DEFAULTS =
      "--durability memory,os,fsync --in-flight 1,16,64 --warm-up 8 --rounds 5 --millis 1500";

  private final BenchRing ring;
  private final BenchOptions options;
  private final String durability;
  private final List<String> keys = new ArrayList<>();
  private long published;
  private int written;

  private TopicBenchmark(BenchRing ring, BenchOptions options, String durability) {
    this.ring = ring;
    this.options = options;
    this.durability = durability;
  }

  public static void main(String[] given) throws IOException, InterruptedException {
    BenchOptions options = BenchOptions.parse(given, DEFAULTS);
    for (String durability : options.texts("durability")) {
      BenchRing.measure(
          NodeRole.SUBSCRIBER,
          durability,
          ring -> new TopicBenchmark(ring, options, durability).measure());
    }
  }

  /** Subscribes a node to the topic and records delivery latencies. */
  static void subscribe(Kringle node) {
    ArrivalLatencies arrivals = ArrivalLatencies.at(node, TOPIC);
    Stages.await(
        node.topics()
            .subscribe(TOPIC, message -> arrivals.record(message.payload(), message.sequence())));
  }

  /** {@code delivered} covers all subscribers, with latencies from publish to delivery. */
  private record Round(Load.Measured published, Load.Measured delivered, Load.Measured put) {
    double ratio() {
      return published.rate() / put.rate();
    }
  }

  private boolean measure() throws InterruptedException {
    subscribe(ring.node());
    findKeys();
    Rounds.run(options.number("warm-up"), () -> round(WARM_UP_IN_FLIGHT));
    for (int inFlight : options.numbers("in-flight")) {
      print(inFlight, Rounds.run(options.number("rounds"), () -> round(inFlight)));
    }
    return true;
  }

  /** Finds keys in the same replica group as the topic. */
  private void findKeys() {
    NodeInfo.Replica topic = ring.locate(TOPIC);
    if (topic.leader().equals(Optional.of(ring.node().id()))) {
      throw new IllegalStateException(
          "the publishing node is also the topic's leader, so the benchmark would not measure the"
              + " network hop between them");
    }
    for (int i = 0; keys.size() < KEYS; i++) {
      if (ring.locate("key-" + i).number().equals(topic.number())) {
        keys.add("key-" + i);
      }
    }
  }

  private Round round(int inFlight) throws InterruptedException {
    Duration length = options.millis("millis");
    Load.Measured put = ring.drive(inFlight, length, this::put);
    long processorBegin = ProcessorTime.nanos();
    long begin = System.nanoTime();
    Load.Measured publish = ring.drive(inFlight, length, this::publish);
    while (ring.ids().stream()
        .anyMatch(id -> ArrivalLatencies.lastSequence(ring.node(), id, TOPIC) < published)) {
      Pause.of(POLL_INTERVAL);
    }
    long processorNanos = ProcessorTime.nanos() - processorBegin;
    List<ArrivalLatencies.Batch> batches = ArrivalLatencies.takeAll(ring, TOPIC);
    long end = batches.stream().mapToLong(ArrivalLatencies.Batch::last).max().orElseThrow();
    long count = batches.stream().mapToLong(ArrivalLatencies.Batch::count).sum();
    long[] delivery =
        batches.stream().flatMapToLong(ArrivalLatencies.Batch::stream).sorted().toArray();
    return new Round(publish, Load.Measured.of(count, end - begin, delivery, processorNanos), put);
  }

  private CompletionStage<?> publish() {
    return ring.node()
        .topics()
        .publish(TOPIC, Load.stamped())
        .thenAccept(done -> published = Math.max(published, done.sequence()));
  }

  private CompletionStage<?> put() {
    written = (written + 1) % KEYS;
    return ring.node().store().put(keys.get(written), Load.payload());
  }

  private void print(int inFlight, List<Round> rounds) {
    Round median = Rounds.sortForMedian(rounds, round -> round.published().rate());
    for (Round round : rounds) {
      round.put().print(durability, inFlight, "put");
      round.published().print(durability, inFlight, "published");
      round.delivered().print(durability, inFlight, "delivered");
    }
    Load.Measured ack = median.published();
    Load.Measured delivery = median.delivered();
    new ResultLine()
        .add("what=topic durability=%s in-flight=%d", durability, inFlight)
        .add("published=%.0f delivered=%.0f", ack.rate(), delivery.rate())
        .add("ack-us=%.1f ack-p99-us=%.1f", ack.medianMicros(), ack.p99Micros())
        .add("ack-p999-us=%.1f delivery-us=%.1f", ack.p999Micros(), delivery.medianMicros())
        .add("delivery-p99-us=%.1f", delivery.p99Micros())
        .add("delivery-p999-us=%.1f put=%.0f", delivery.p999Micros(), median.put().rate())
        .add("ratio=%.2f", Percentiles.median(rounds, Round::ratio))
        .add("cpu-us=%.1f put-cpu-us=%.1f", ack.processorMicros(), median.put().processorMicros())
        .printWithLoad();
  }
}
