package io.kringle.workloads.scale;

import io.kringle.ring.Id;
import java.time.Duration;

/**
 * Publishes messages in the scalability simulation, with a topic for every few nodes. Every node
 * also subscribes to one topic of the whole ring, whose rate does not depend on the number of
 * nodes.
 */
final class TopicWork implements Work {
  private static final String EVERYONE = "everyone";
  private static final Duration TEAM_INTERVAL = Duration.ofSeconds(20);
  private static final Duration EVERYONE_INTERVAL = Duration.ofSeconds(10);

  private final ScaleContext context;
  private final DeliveryChecker messages = new DeliveryChecker("message");

  TopicWork(ScaleContext context) {
    this.context = context;
    context.every(EVERYONE_INTERVAL, () -> publish(context.anyMember(), EVERYONE));
  }

  @Override
  public void start(ScaleNode node) {
    subscribe(node, node.team());
    subscribe(node, EVERYONE);
    context.every(node, TEAM_INTERVAL, () -> publish(node, node.team()));
  }

  private void subscribe(ScaleNode node, String topic) {
    context.untilSuccess(
        MeasuredOperation.of(node, "subscribe", Id.ofKey(topic)),
        () ->
            node.kringle()
                .topics()
                .subscribe(topic, message -> messages.received(node, message.text())),
        subscription -> messages.listening(topic, node));
  }

  private void publish(ScaleNode node, String topic) {
    String text = context.newName(topic + "/");
    messages.sending(topic, text);
    context
        .outcomes()
        .follow(
            MeasuredOperation.of(node, "publish", Id.ofKey(topic)),
            node.kringle().topics().publish(topic, text),
            published -> messages.acknowledged(text));
  }

  @Override
  public void check() {
    messages.check(context.outcomes());
  }
}
