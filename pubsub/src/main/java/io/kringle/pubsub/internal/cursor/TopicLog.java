package io.kringle.pubsub.internal.cursor;

import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.internal.TopicsContext;
import io.kringle.pubsub.messages.NumberedMessage;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What one node has of a topic: everything from where it began, of which it remembers the end; and
 * messages that came too early and wait for those before them. Messages are taken in order, each
 * once.
 */
public final class TopicLog {
  private final TopicsContext context;
  private final Consumer<NumberedMessage> taken;
  private final RecentMessages history;
  private final TreeMap<Long, NumberedMessage> early = new TreeMap<>();
  private long last = NumberedMessage.UNSET;

  /**
   * An empty one.
   *
   * @param taken called for each message in order
   */
  public TopicLog(TopicsContext context, Consumer<NumberedMessage> taken) {
    TopicsConfig config = context.config();
    this.context = context;
    this.taken = taken;
    this.history = new RecentMessages(config.history().messages(), config.history().bytes());
  }

  /** The last number before the first gap, or {@link NumberedMessage#UNSET} if it has not begun. */
  public long last() {
    return last;
  }

  public boolean hasBegun() {
    return last != NumberedMessage.UNSET;
  }

  /** Whether messages wait for an earlier one that has not come. */
  public boolean hasGap() {
    return hasBegun() && !early.isEmpty();
  }

  public RecentMessages history() {
    return history;
  }

  /** Begins: whatever comes after {@code sequence} is wanted. */
  public void begin(long sequence) {
    last = sequence;
    history.startAfter(sequence);
    drain();
  }

  /** Takes a message in, now or when those before it have come; what came before is ignored. */
  public void offer(NumberedMessage message) {
    if (message.sequence() <= last) {
      context.counters().repeated++;
      return;
    }
    if (hasBegun() && early.isEmpty() && message.sequence() == last + 1) {
      take(message);
      return;
    }
    early.put(message.sequence(), message);
    drain();
    if (early.size() > context.config().history().messages()) {
      early.pollLastEntry();
    }
  }

  /** Gives up on what is missing up to {@code sequence}: it is not kept anywhere any more. */
  public void skipTo(long sequence) {
    if (hasBegun() && sequence > last) {
      context.counters().lost += sequence - last;
      last = sequence;
      history.startAfter(sequence);
      drain();
    }
  }

  private void drain() {
    early.headMap(last, true).clear();
    Map.Entry<Long, NumberedMessage> next = early.firstEntry();
    while (hasBegun() && next != null && next.getKey() == last + 1) {
      early.pollFirstEntry();
      take(next.getValue());
      next = early.firstEntry();
    }
  }

  private void take(NumberedMessage message) {
    last++;
    history.add(message);
    taken.accept(message);
  }

  public void checkInvariants() {
    history.checkInvariants();
    if (hasBegun() && !early.isEmpty() && early.firstKey() <= last + 1) {
      throw new IllegalStateException(
          "message " + early.firstKey() + " waits although " + last + " has been taken");
    }
  }
}
