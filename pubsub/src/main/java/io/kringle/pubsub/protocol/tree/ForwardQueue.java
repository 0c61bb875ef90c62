package io.kringle.pubsub.protocol.tree;

import io.kringle.common.Invariant;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.messages.TreeMessage.MessageBatch;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;

/**
 * Batches a topic's messages, in order, for this node's children in the multicast tree.
 *
 * <p>Invariant: the queue is empty between steps.
 */
final class ForwardQueue {
  /** The maximum size of a batch with more than one message. */
  private static final int MAX_BYTES = 256 << 10;

  /** The approximate size of the length and the time of a message. */
  private static final int OVERHEAD = 10;

  private final TopicsContext context;
  private final String topic;
  private final Children children;
  private final List<NumberedMessage> waiting = new ArrayList<>(0);

  ForwardQueue(TopicsContext context, String topic, Children children) {
    this.context = context;
    this.topic = topic;
    this.children = children;
  }

  void add(NumberedMessage message) {
    if (!children.isEmpty()) {
      waiting.add(message);
    }
  }

  void send() {
    int begin = 0;
    long bytes = 0;
    for (int i = 0; i < waiting.size(); i++) {
      NumberedMessage next = waiting.get(i);
      bytes += OVERHEAD + next.payload().size();
      boolean isNext = i == begin || next.sequence() == waiting.get(i - 1).sequence() + 1;
      if (i > begin && (!isNext || bytes > MAX_BYTES)) {
        send(waiting.subList(begin, i));
        begin = i;
        bytes = (long) OVERHEAD + next.payload().size();
      }
    }
    if (!waiting.isEmpty()) {
      send(waiting.subList(begin, waiting.size()));
      waiting.clear();
    }
  }

  private void send(List<NumberedMessage> messages) {
    NumberedMessage first = messages.get(0);
    MessageBatch message =
        new MessageBatch(
            topic,
            first.sequence(),
            messages.stream().map(NumberedMessage::payload).toList(),
            messages.stream().map(NumberedMessage::time).toList());
    for (Peer child : children.peers()) {
      context.counters().forwarded += messages.size();
      context.children().send(child, message);
    }
  }

  void checkInvariants() {
    Invariant.holds(waiting.isEmpty(), "messages were not forwarded", topic, waiting.size());
  }
}
