package io.kringle.pubsub.protocol.tree;

import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Invariant;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the topics that this node takes part in, and notifies them when the ring or their stored
 * messages change. There are at most {@link TopicsConfig#maxTopics} topics, in a share of the heap.
 * A topic counts for the token of the client that has brought it here.
 *
 * <p>Invariant: exactly one timer runs while there are topics.
 */
public final class TopicTable implements RingListener, Ledgers.Listener {
  /** The assumed heap of a topic without its messages. */
  private static final int TOPIC_BYTES = 2 << 10;

  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final RootLoader loader;
  private final Map<String, TopicNode> topics = new LinkedHashMap<>();
  private final Map<Id, TopicNode> byKey = new HashMap<>();
  private final Map<String, String> tokens = new HashMap<>();
  private final FairShare shares;
  private boolean ticking;

  public TopicTable(TopicsContext context, DurableSubscriptions durables) {
    this.durables = durables;
    this.context = context;
    this.loader = new RootLoader(context.ledgers());

    this.shares = FairShare.ofStored(capacity(), Long.MAX_VALUE);
  }

  public @Nullable TopicNode find(String name) {
    return topics.get(name);
  }

  /** Returns a copy, so that topics may be removed during iteration. */
  public List<TopicNode> all() {
    return List.copyOf(topics.values());
  }

  public int size() {
    return topics.size();
  }

  /** Returns null if the topic is new and the table, or the token's share of it, is full. */
  public @Nullable TopicNode findOrCreate(String name, String token) {
    TopicNode known = topics.get(name);
    if (known != null || !shares.admits(token)) {
      return known;
    }
    TopicNode topic = new TopicNode(context, durables, loader, name);
    topics.put(name, topic);
    byKey.put(topic.key(), topic);
    tokens.put(name, token);
    shares.add(token, 1, 0);
    tickLater();
    return topic;
  }

  private long capacity() {
    long affordable = HeapShares.TOPICS.of(context.world().maxHeapBytes()) / TOPIC_BYTES;
    return Math.min(context.config().maxTopics(), affordable);
  }

  public void shrinkCaches() {
    topics.values().forEach(TopicNode::shrinkHistory);
  }

  private void tickLater() {
    if (!ticking) {
      ticking = true;
      context.after(TopicsConfig.BEAT, this::tick);
    }
  }

  private void tick() {
    for (TopicNode topic : all()) {
      topic.tick();
      if (topic.isUnneeded()) {
        topic.end();
        topics.remove(topic.name());
        byKey.remove(topic.key());
        shares.add(Objects.requireNonNull(tokens.remove(topic.name())), -1, 0);
      }
    }
    ticking = false;
    if (!topics.isEmpty()) {
      tickLater();
    }
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    all().forEach(topic -> topic.departed(peer));
  }

  @Override
  public int onAppended(Id ledger, List<Ledgers.Item> items) {
    context.counters().numbered += items.size();
    TopicNode topic = byKey.get(ledger);
    return topic == null ? 0 : topic.appended(items);
  }

  @Override
  public int audience(Id ledger) {
    TopicNode topic = byKey.get(ledger);
    return topic == null ? 0 : topic.below();
  }

  @Override
  public void onLeadershipChanged() {
    all().forEach(TopicNode::updateRole);
  }

  public void checkInvariants() {
    topics.values().forEach(TopicNode::checkInvariants);
    boolean fits = topics.size() <= context.config().maxTopics() && byKey.size() == topics.size();
    Invariant.holds(fits, "topics are too many, or miscounted", topics.size(), byKey.size());
    Invariant.holds(ticking != topics.isEmpty(), "the topics' timer is wrong", ticking);
  }
}
