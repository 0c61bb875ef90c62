package io.kringle.workloads.pubsub.trees;

import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.sim.Distribution;
import io.kringle.sim.Report;
import io.kringle.testkit.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records when each simulated message was accepted and delivered, and who forwarded it. */
final class TreesLog implements Simulation.Watcher {
  private static final double NANOS_OF_A_MILLI = 1e6;

  private final Simulation simulation;
  private final Map<Published, Long> accepted = new HashMap<>();
  private final Map<Sender, Integer> copies = new HashMap<>();
  private final List<Double> deliveries = new ArrayList<>();
  private final List<Double> direct = new ArrayList<>();

  /** The number of deliveries whose sequence number was not above the previous one. */
  private long repeated;

  TreesLog(Simulation simulation) {
    this.simulation = simulation;
  }

  private record Published(String topic, long sequence) {}

  private record Sender(Id node, Published message) {}

  /**
   * Returns a subscriber for the root, which records when a message is accepted, and is not
   * measured.
   */
  TopicOperations.Subscriber witness() {
    return event -> accepted.put(published(event), simulation.now());
  }

  /** Returns a measured subscriber. */
  TopicOperations.Subscriber subscriber(Id root, Id self) {
    double millis = root.equals(self) ? 0 : simulation.direct(root, self) / NANOS_OF_A_MILLI;
    return new Subscriber(millis);
  }

  private final class Subscriber implements TopicOperations.Subscriber {
    private final double directMillis;
    private long last;

    private Subscriber(double directMillis) {
      this.directMillis = directMillis;
    }

    @Override
    public void received(TopicOperations.Event event) {
      if (event.sequence() <= last) {
        repeated++;
        return;
      }
      last = event.sequence();
      long since = accepted.getOrDefault(published(event), simulation.now());
      deliveries.add((simulation.now() - since) / NANOS_OF_A_MILLI);
      direct.add(directMillis);
    }
  }

  private static Published published(TopicOperations.Event event) {
    return new Published(event.topic(), event.sequence());
  }

  @Override
  public void delivered(long now, Peer from, Peer to, Message message) {
    if (message instanceof TreeMessage.MessageBatch carry) {
      carry.numbered().forEach(each -> copied(from, carry.topic(), each.sequence()));
    } else if (message instanceof TreeMessage.FetchResponse pulled) {
      pulled.messages().forEach(each -> copied(from, pulled.topic(), each.sequence()));
    }
  }

  private void copied(Peer from, String topic, long sequence) {
    copies.merge(new Sender(from.id(), new Published(topic, sequence)), 1, Integer::sum);
  }

  int delivered() {
    return deliveries.size();
  }

  /** Adds the figures to a report. {@code expected} is the number of deliveries without a loss. */
  void describe(long expected, Report report) {
    Distribution millis = Distribution.of(deliveries);
    double directMillis = Distribution.of(direct).mean();
    report
        .add("published", accepted.size())
        .add("delivered", delivered())
        .add("missing", expected - delivered())
        .add("repeated", repeated, "deliveries that were duplicated or reordered")
        .add("delivery_ms_mean", millis.mean(), "latency from the topic's leader to a subscriber")
        .add("delivery_ms_p50", millis.p50())
        .add("delivery_ms_p99", millis.p99())
        .add(
            "direct_ms_mean",
            directMillis,
            "latency of a direct message from the leader to a subscriber")
        .add(
            "stretch",
            directMillis == 0 ? 0 : millis.mean() / directMillis,
            "mean delivery latency divided by that of a direct message")
        .add(
            "copies_max",
            (int) Distribution.of(copies.values()).max(),
            "most copies of one message that a single node sent");
  }
}
