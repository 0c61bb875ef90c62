package io.kringle.workloads.pubsub.trees;

import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.sim.Distribution;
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

  int published() {
    return accepted.size();
  }

  int delivered() {
    return deliveries.size();
  }

  long repeated() {
    return repeated;
  }

  Distribution deliveries() {
    return Distribution.of(deliveries);
  }

  Distribution direct() {
    return Distribution.of(direct);
  }

  Distribution copies() {
    return Distribution.of(copies.values());
  }
}
