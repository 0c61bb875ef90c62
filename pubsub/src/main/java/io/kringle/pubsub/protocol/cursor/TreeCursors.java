package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.common.PrefixIndex;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.support.TopicsContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Passes the messages that reach a node of a topic's tree to the cursors of its subscribers.
 *
 * <p>A cursor with a filter that has caught up <em>rests</em>, and is woken only by a message that
 * matches. So a message costs in proportion to the subscribers that get it.
 *
 * <p>Invariant: no message up to {@link #position} is due to a resting cursor.
 */
public final class TreeCursors {
  /** The number of beats after which a filter tells its position. */
  private static final int POSITION_BEATS = 5;

  final TopicsContext context;
  final String topic;
  final TopicLog log;
  private final List<TopicCursor> unfiltered = new ArrayList<>(1);
  private final Queue<NumberedMessage> deliveries = new ArrayDeque<>(1);

  /** Created on demand, because a node may have very many topics. */
  private @Nullable Filtered filtered;

  private boolean isDelivering;

  private final class Filtered {
    final KeyBlocks blocks = new KeyBlocks(context.payloads());
    final Set<TopicCursor> all = new LinkedHashSet<>();
    final Set<TopicCursor> awake = new LinkedHashSet<>();
    final PrefixIndex<TopicCursor> resting = new PrefixIndex<>();
    long position;
    int beats;
  }

  public TreeCursors(TopicsContext context, String topic, TopicLog log) {
    this.context = context;
    this.topic = topic;
    this.log = log;
  }

  /** Returns the subscribers that use these cursors; see {@link Subscribers}. */
  public Subscribers subscribers(DurableSubscriptions durables, Runnable emptied) {
    return new Subscribers(context, topic, this::create, durables, emptied);
  }

  private Cursor create(Cursor.Owner owner, SubscribeOptions options) {
    TopicCursor cursor = new TopicCursor(this, owner, options);
    if (options.keyPrefix().isEmpty()) {
      unfiltered.add(cursor);
    } else {
      filtered = filtered == null ? new Filtered() : filtered;
      filtered.all.add(cursor);
      filtered.awake.add(cursor);
    }
    return cursor;
  }

  /** Removes a cursor that is awake. */
  void remove(TopicCursor cursor) {
    if (filtered != null && filtered.all.remove(cursor)) {
      filtered.awake.remove(cursor);
      if (filtered.all.isEmpty()) {
        filtered.blocks.clear();
        filtered = null;
      }
    } else {
      unfiltered.remove(cursor);
    }
  }

  /** Returns the keys that the filters have passed. There must be a filter. */
  KeyBlocks blocks() {
    return Objects.requireNonNull(filtered).blocks;
  }

  public void shrinkCache() {
    if (filtered != null) {
      filtered.blocks.clear();
    }
  }

  /** Returns the position of the resting cursors. */
  long position() {
    return filtered == null ? 0 : filtered.position;
  }

  /** Lets a cursor that has caught up rest, unless it is ahead of the resting ones. */
  boolean tryRest(TopicCursor cursor) {
    if (filtered == null || (!filtered.resting.isEmpty() && cursor.next != filtered.position + 1)) {
      return false;
    }
    filtered.position = cursor.next - 1;
    filtered.awake.remove(cursor);
    filtered.resting.add(cursor.options.keyPrefix(), cursor);
    return true;
  }

  void woken(TopicCursor cursor) {
    if (filtered != null) {
      filtered.resting.remove(cursor.options.keyPrefix(), cursor);
      filtered.awake.add(cursor);
    }
  }

  /** Delivers a message to all subscribers. Reentrant calls are queued, so all see one order. */
  public void deliver(NumberedMessage message) {
    deliveries.add(message);
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    for (NumberedMessage next = deliveries.poll(); next != null; next = deliveries.poll()) {
      List<TopicCursor> due = new ArrayList<>(unfiltered);
      if (filtered != null) {
        wakeFor(next, filtered);
        due.addAll(filtered.awake);
      }
      for (TopicCursor cursor : due) {
        cursor.onMessage(next);
      }
    }
    isDelivering = false;
  }

  private void wakeFor(NumberedMessage message, Filtered cursors) {
    if (cursors.resting.isEmpty() || message.sequence() <= cursors.position) {
      return;
    }
    Optional<String> key = context.keys().find(topic, message.payload());
    if (key.isPresent() && message.sequence() == cursors.position + 1) {
      cursors.resting.matching(key.get()).forEach(TopicCursor::wake);
    } else {
      cursors.all.forEach(TopicCursor::wake);
    }
    cursors.position = message.sequence();
  }

  /** Lets cursors read from the ledger the messages that will not arrive through the tree. */
  public void advance() {
    List<TopicCursor> all = new ArrayList<>(unfiltered);
    if (filtered != null) {
      all.addAll(filtered.all);
    }
    // None may rest again while another still has an outdated position.
    all.forEach(TopicCursor::wake);
    all.forEach(TopicCursor::advance);
  }

  public void beat() {
    if (filtered != null && ++filtered.beats % POSITION_BEATS == 0) {
      filtered.blocks.age();
      List.copyOf(filtered.all).forEach(TopicCursor::tellPosition);
    }
  }
}
