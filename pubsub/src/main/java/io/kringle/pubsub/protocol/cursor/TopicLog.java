package io.kringle.pubsub.protocol.cursor;

import io.kringle.common.Invariant;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.CachedPayloads;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.LedgerEpochs;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Orders the messages of a topic that arrive at this node. It accepts each message once and in
 * order, buffers messages that arrive early, and keeps the latest in {@link RecentMessages}.
 */
public final class TopicLog {
  private final TopicsContext context;
  private final Consumer<NumberedMessage> taken;
  private final RecentMessages history;
  private final TreeMap<Long, NumberedMessage> early = new TreeMap<>();
  private LedgerEpochs epochs = LedgerEpochs.NONE;
  private long last = NumberedMessage.UNSET;

  /** Creates an empty log that passes each accepted message to {@code taken}. */
  public TopicLog(TopicsContext context, Consumer<NumberedMessage> taken) {
    TopicsConfig config = context.config();
    this.context = context;
    this.taken = taken;
    this.history =
        new RecentMessages(
            config.historyMessages(), TopicsConfig.HISTORY_BYTES, context.payloads()::add);
  }

  /** Returns the last sequence number before any gap, or {@link NumberedMessage#UNSET}. */
  public long last() {
    return last;
  }

  public boolean hasBegun() {
    return last != NumberedMessage.UNSET;
  }

  public boolean hasGap() {
    return hasBegun() && !early.isEmpty();
  }

  public RecentMessages history() {
    return history;
  }

  /** Returns the topic's epochs. All messages here have their numbers in the latest. */
  public LedgerEpochs epochs() {
    return epochs;
  }

  /** Enters a later epoch, and forgets the messages whose numbers that epoch uses again. */
  public void enter(LedgerEpochs later) {
    long kept = later.lastKeptOf(epochs.current());
    epochs = later;
    drop(early.tailMap(kept, false));
    if (hasBegun() && last > kept) {
      begin(kept);
    }
  }

  /** Starts to accept the messages after {@code sequence}. */
  public void begin(long sequence) {
    last = sequence;
    history.startAfter(sequence);
    drain();
  }

  /** Accepts a message, or buffers it until its predecessors arrive. Duplicates are ignored. */
  public void offer(NumberedMessage message) {
    if (message.sequence() <= last) {
      context.counters().repeated++;
      return;
    }
    if (hasBegun() && early.isEmpty() && message.sequence() == last + 1) {
      take(message);
      return;
    }
    drop(early.subMap(message.sequence(), true, message.sequence(), true));
    early.put(message.sequence(), message);
    context.payloads().add(bytesOf(message));
    drain();
    if (early.size() > context.config().historyMessages()) {
      drop(early.tailMap(early.lastKey(), true));
    }
  }

  /** Gives up on the messages up to {@code sequence}, which are no longer retained anywhere. */
  public void skipTo(long sequence) {
    if (hasBegun() && sequence > last) {
      context.counters().lost += sequence - last;
      begin(sequence);
    }
  }

  /** Drops the later half of the early messages, or the only one. They can be fetched again. */
  public void shrinkEarly() {
    for (int dropped = (early.size() + 1) / 2; dropped > 0; dropped--) {
      drop(early.tailMap(early.lastKey(), true));
    }
  }

  /** Drops all messages that arrived early. */
  public void dropEarly() {
    drop(early);
  }

  private void drop(Map<Long, NumberedMessage> some) {
    some.values().forEach(message -> context.payloads().add(-bytesOf(message)));
    some.clear();
  }

  private static long bytesOf(NumberedMessage message) {
    return (long) message.payload().size() + CachedPayloads.OVERHEAD_BYTES;
  }

  private void drain() {
    drop(early.headMap(last, true));
    Map.Entry<Long, NumberedMessage> next = early.firstEntry();
    while (hasBegun() && next != null && next.getKey() == last + 1) {
      drop(early.headMap(next.getKey(), true));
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
    Invariant.holds(!hasGap() || early.firstKey() > last + 1, "a due message is held back", last);
  }
}
