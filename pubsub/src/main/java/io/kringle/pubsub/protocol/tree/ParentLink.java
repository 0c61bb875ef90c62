package io.kringle.pubsub.protocol.tree;

import io.kringle.common.Invariant;
import io.kringle.common.Timer;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.TreeMessage.Adopt;
import io.kringle.pubsub.messages.TreeMessage.JoinTree;
import io.kringle.pubsub.messages.TreeMessage.Leave;
import io.kringle.pubsub.messages.TreeMessage.Refresh;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node attached to its parent in a topic's multicast tree.
 *
 * <p>A node is connected once a connected parent confirms it, starting from the root. The parent
 * also sends its path to the root, so cycles are detected quickly. Scribe relies on routes that
 * approach the root monotonically, which holds neither while the ring changes nor for children that
 * a full parent has pushed down.
 */
final class ParentLink {
  /**
   * The number of joins that any node on the route may accept. Later joins go to the root, in case
   * the nodes on the route are waiting for each other.
   */
  private static final int JOINS_ON_THE_WAY = 3;

  private static final int SILENT_REFRESHES = 3;

  private final TopicsContext context;
  private final String topic;
  private final Id key;
  private final IntSupplier below;
  private @Nullable Peer parent;
  private @Nullable Timer retry;
  private List<Id> path = List.of();
  private int attempts;

  /** Whether this client is joining at another member than the one on its way to the root. */
  private boolean isFallback;

  /** The depth of the latest invitation accepted for the current join. */
  private int depth;

  private long lastSeen;
  private long refreshAt;
  private int reportedBelow;

  ParentLink(TopicsContext context, String topic, Id key, IntSupplier below) {
    this.context = context;
    this.topic = topic;
    this.key = key;
    this.below = below;
  }

  /** Drops the current parent and searches for a new one. */
  void join(boolean rootOnly) {
    forget();
    attempts = rootOnly ? JOINS_ON_THE_WAY : 0;
    isFallback = false;
    send();
  }

  /**
   * Turns to the owner of this client's own id, which spreads a large audience over the members.
   */
  void crowded() {
    if (isJoining() && !isFallback) {
      stopJoining();
      isFallback = true;
      attempts = 0;
      send();
    }
  }

  private void send() {
    attempts++;
    depth = 0;
    retry = context.after(TopicsConfig.JOIN_RETRY, this::send);
    boolean triesHome = isFallback && attempts <= JOINS_ON_THE_WAY;
    context.routing().route(triesHome ? context.self().id() : key, request());
  }

  private JoinTree request() {
    reportedBelow = below.getAsInt();
    // No node waits for a client, so the first member on the route may always adopt it.
    boolean rootOnly = attempts > JOINS_ON_THE_WAY && !context.self().isClient();
    return new JoinTree(topic, context.self(), reportedBelow, rootOnly, isFallback);
  }

  /** Handles an invitation from a child of a full parent. The first one of each depth wins. */
  void invited(Peer by, int deep) {
    if (retry != null && deep > depth) {
      depth = deep;
      retry.cancel();
      retry = context.after(TopicsConfig.JOIN_RETRY, this::send);
      context.world().send(by, new Adopt(request(), deep));
    }
  }

  void forget() {
    stopJoining();
    parent = null;
    path = List.of();
  }

  void leave() {
    if (parent != null) {
      context.world().send(parent, new Leave(topic));
    }
    forget();
  }

  /** Handles the confirmation by a connected parent. Returns whether the path has changed. */
  boolean connected(Peer by, List<Id> itsPath) {
    if (parent == null) {
      long refresh = TopicsConfig.REFRESH.toNanos();
      refreshAt =
          context.world().now() + refresh / 2 + context.world().random().nextLong(refresh / 2 + 1);
    }
    stopJoining();
    parent = by;
    lastSeen = context.world().now();
    boolean changed = !path.equals(itsPath);
    path = itsPath;
    return changed;
  }

  private void stopJoining() {
    if (retry != null) {
      retry.cancel();
      retry = null;
    }
  }

  void heard(Peer from) {
    if (isParent(from)) {
      lastSeen = context.world().now();
    }
  }

  void refreshIfDue() {
    long now = context.world().now();
    boolean isNews = below.getAsInt() != reportedBelow;
    if (parent != null && (isNews || now - refreshAt >= 0)) {
      refreshAt = now + TopicsConfig.REFRESH.toNanos();
      reportedBelow = below.getAsInt();
      context.world().send(parent, new Refresh(topic, reportedBelow));
    }
  }

  boolean isLost() {
    return parent != null
        && (context.ring().isFailed(parent.id())
            || context.world().now() - lastSeen
                > SILENT_REFRESHES * TopicsConfig.REFRESH.toNanos());
  }

  boolean isParent(Peer peer) {
    return parent != null && parent.id().equals(peer.id());
  }

  @Nullable Peer parent() {
    return parent;
  }

  boolean isJoining() {
    return retry != null;
  }

  boolean isConnected() {
    return parent != null;
  }

  /** Returns the nodes from the root to the parent; empty without a parent. */
  List<Id> path() {
    return path;
  }

  void checkInvariants() {
    boolean isSound =
        parent == null || !context.isSelf(parent.id()) && !path.isEmpty() && !isJoining();
    Invariant.holds(isSound, "the link to a parent is inconsistent", topic, path);
    Invariant.holds(!path.contains(context.self().id()), "a tree has a cycle", topic, path);
  }
}
