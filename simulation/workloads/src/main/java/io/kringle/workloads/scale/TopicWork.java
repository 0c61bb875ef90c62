package io.kringle.workloads.scale;

import io.kringle.ring.Id;
import io.kringle.sim.fleet.Application;
import java.time.Duration;
import java.util.List;

/**
 * Publishes messages in the scalability simulation, with a topic for every few nodes. Every node
 * also subscribes to one topic of the whole ring, whose rate does not depend on the number of
 * nodes.
 */
final class TopicWork extends Work {
  private static final String EVERYONE = "everyone";
  private static final Duration INTERVAL = Duration.ofSeconds(20);
  private static final Duration EVERYONE_INTERVAL = Duration.ofSeconds(10);

  private final DeliveryChecker messages = new DeliveryChecker("message");
  private long nextToEveryoneNanos;

  TopicWork(ScaleFleet fleet) {
    super(fleet, INTERVAL);
  }

  @Override
  public void start(Application node) {
    staggered(node, () -> List.of(team(node), EVERYONE).forEach(topic -> subscribe(node, topic)));
  }

  @Override
  public void act(Application node) {
    publish(node, team(node));
    if (context.now() >= nextToEveryoneNanos) {
      nextToEveryoneNanos = context.now() + EVERYONE_INTERVAL.toNanos();
      publish(node, EVERYONE);
    }
  }

  private void subscribe(Application node, String topic) {
    untilSuccess(
        MeasuredOperation.of(node, "subscribe", Id.ofKey(topic)),
        () ->
            node.kringle()
                .topics()
                .subscribe(topic, message -> messages.received(node, message.text())),
        subscription -> messages.listening(topic, node));
  }

  private void publish(Application node, String topic) {
    String text = newName(topic + "/");
    messages.sending(topic, text);
    outcomes.follow(
        MeasuredOperation.of(node, "publish", Id.ofKey(topic)),
        node.kringle().topics().publish(topic, text),
        published -> messages.acknowledged(text));
  }

  @Override
  public void checkHistory() {
    messages.check(outcomes);
  }
}
