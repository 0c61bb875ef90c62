package io.kringle.pubsub.protocol.tree;

import io.kringle.SubscribeOptions;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.HeapShares;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.TopicOperations.Subscription;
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
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the topics that this node takes part in, and notifies them when the ring or their stored
 * messages change. There are at most {@link TopicsConfig#maxTopics} topics, in a share of the heap.
 * A topic counts for the token of the client that has brought it here.
 *
 * <p>Invariant: exactly one timer runs while there are topics.
 */
public final class TopicTable implements RingListener, Ledgers.Listener {
  /**
   * The assumed heap of a topic without its messages, and of one with a subscriber on this node.
   */
  private static final int TOPIC_BYTES = 1 << 10;

  private static final int SUBSCRIBED_TOPIC_BYTES = 3 << 10;

  /** A client has no use for the budgets of a leader and of the HTTP gateway. */
  private static final int CLIENT_BUDGETS = 4;

  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final RootLoader loader;
  private final Map<String, TopicNode> topics = new LinkedHashMap<>();
  private final Map<Id, TopicNode> byKey = new HashMap<>();
  private final long maxBytes;
  private final FairShare shares;
  private boolean ticking;

  public TopicTable(TopicsContext context, DurableSubscriptions durables) {
    this.durables = durables;
    this.context = context;
    this.loader = new RootLoader(context.ledgers());

    long budget = HeapShares.TOPICS.of(context.world().maxHeapBytes());
    this.maxBytes = context.self().isClient() ? CLIENT_BUDGETS * budget : budget;
    this.shares = FairShare.ofStored(context.config().maxTopics(), maxBytes);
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

  /** Adds a subscriber on this node. If the topic is new here, it counts for the token. */
  public void subscribe(
      String name,
      String token,
      Subscriber subscriber,
      SubscribeOptions options,
      Consumer<Result<Subscription>> done) {
    TopicNode found = findOrCreate(name, token, SUBSCRIBED_TOPIC_BYTES);
    if (found == null) {
      context.fail(done, Failure.Kind.OVERLOADED, describeLimit(token));
      return;
    }
    found.subscribers().add(subscriber, options, done);
    found.updateRole();
    if (found.isConnected()) {
      found.confirm();
    }
  }

  /** Returns the topic for a child; null also if the token has had its share. */
  @Nullable TopicNode findOrCreate(String name, String token) {
    return findOrCreate(name, token, TOPIC_BYTES);
  }

  private @Nullable TopicNode findOrCreate(String name, String token, int bytes) {
    TopicNode known = topics.get(name);
    if (known != null || !shares.admits(token)) {
      return known;
    }
    TopicNode topic = new TopicNode(context, durables, loader, name, token, bytes);
    topics.put(name, topic);
    byKey.put(topic.key(), topic);
    shares.add(token, 1, bytes);
    tickLater();
    return topic;
  }

  /** Counts the heap of a filter of a client, unless its token has had its share. */
  public boolean tryReserve(String token, int bytes) {
    return shares.tryAdd(token, bytes);
  }

  public void release(String token, int bytes) {
    shares.add(token, 0, -bytes);
  }

  /** Names the limit that keeps a token from adding a topic, and the way out. */
  public String describeLimit(String token) {
    boolean isShare = !token.equals(FairShare.ANONYMOUS) && shares.admits(FairShare.ANONYMOUS);
    boolean isHeap =
        (double) shares.bytes() / maxBytes >= (double) size() / context.config().maxTopics();
    return "node %s has %d topics with subscribers, which is %s %s"
        .formatted(
            context.self().id().brief(),
            size(),
            isShare ? "the share of token " + token + " in" : "all of",
            isHeap
                ? "what its heap allows; raise -Xmx, or add nodes"
                : "kringle.topics.max-topics; raise that, or add nodes");
  }

  /** Returns the token that holds the most topics. */
  public Optional<FairShare.Largest> largestUser() {
    return shares.largest();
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
        shares.add(topic.token, -1, -topic.bytes);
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
