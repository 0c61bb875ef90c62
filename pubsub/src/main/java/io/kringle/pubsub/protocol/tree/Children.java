package io.kringle.pubsub.protocol.tree;

import io.kringle.common.Invariant;
import io.kringle.common.access.Role;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The child nodes to which this node forwards a topic's messages, with their subscriber counts. At
 * most {@link TopicsConfig#fanOut} children are members of the ring. Clients are leaves of the
 * tree, and cannot relieve a full parent, so they have a limit of their own.
 */
public final class Children {
  private static final int SILENT_REFRESHES = 3;
  private static final int STRIKES = 3;

  /** Keeps a {@link TreeMessage.ProbeResponse}, which lists all children, within one message. */
  private static final int MAX_CLIENTS = 4_096;

  private final TopicsContext context;
  private final Map<Id, Child> children = new LinkedHashMap<>(2);

  Children(TopicsContext context) {
    this.context = context;
  }

  boolean isEmpty() {
    return children.isEmpty();
  }

  public int size() {
    return children.size();
  }

  boolean contains(Id id) {
    return children.containsKey(id);
  }

  boolean hasRoomFor(Peer peer) {
    int members = members().size();
    return contains(peer.id())
        || (peer.isClient() ? size() - members < MAX_CLIENTS : members < context.config().fanOut());
  }

  /** Whether a further client should try another member first. */
  boolean isCrowdedFor(Peer peer) {
    return peer.isClient() && !contains(peer.id()) && size() >= context.config().fanOut();
  }

  /** Returns the children that are not clients. */
  public List<Peer> members() {
    return peers().stream().filter(peer -> !peer.isClient()).toList();
  }

  /** Returns the child with this id, if it is a client that may accept anycasts. */
  public Optional<Peer> client(Id id) {
    return Optional.ofNullable(children.get(id))
        .map(child -> child.peer)
        .filter(peer -> peer.isClient() && mayAccept(peer));
  }

  /** The topic is checked when the child joins, and by {@link #dropDenied}. */
  private boolean mayAccept(Peer child) {
    return !child.isClient() || context.world().links().grant(child).has(Role.WORK);
  }

  List<Peer> peers() {
    return children.values().stream().map(child -> child.peer).toList();
  }

  /** Returns the reported number of subscribers in all subtrees. */
  int below() {
    int sum = 0;
    for (Child child : children.values()) {
      sum += child.below;
    }
    return sum;
  }

  void heard(Peer peer, int below) {
    Child child = children.computeIfAbsent(peer.id(), id -> new Child(peer));
    child.peer = peer;
    child.below = Math.max(0, below);
    child.lastSeen = context.world().now();
    child.strikes = 0;
  }

  void remove(Id id) {
    children.remove(id);
  }

  /** Counts a broken connection. The child may be alive, so only repeated failures remove it. */
  void unreachable(Id id) {
    Child child = children.get(id);
    if (child != null && ++child.strikes >= STRIKES) {
      children.remove(id);
    }
  }

  void dropLost() {
    long limit = SILENT_REFRESHES * TopicsConfig.REFRESH.toNanos();
    long now = context.world().now();
    children
        .values()
        .removeIf(
            child -> now - child.lastSeen > limit || context.ring().isFailed(child.peer.id()));
  }

  /**
   * Dismisses the clients that have replaced their token by one that does not permit the topic. A
   * client without a connection receives nothing, and is checked when it is back.
   */
  void dropDenied(String topic) {
    for (Peer child : peers()) {
      if (!child.isClient()) {
        continue;
      }
      Optional<String> denial = context.subscriptionDenial(child, topic);
      if (denial.isPresent()) {
        children.remove(child.id());
        context.world().send(child, new TreeMessage.JoinDenied(topic, denial.get()));
      }
    }
  }

  /** Returns the children to which an anycast may go. */
  List<TreeMessage.Branch> branches() {
    return children.values().stream()
        .filter(child -> mayAccept(child.peer))
        .map(child -> new TreeMessage.Branch(child.peer, child.below))
        .toList();
  }

  void checkInvariants() {
    boolean fits = members().size() <= context.config().fanOut();
    Invariant.holds(fits, "a node's children exceed the fan-out", children.keySet());
    Invariant.holds(!contains(context.self().id()), "a node is its own child");
  }

  private static final class Child {
    private Peer peer;
    private int below;
    private long lastSeen;
    private int strikes;

    private Child(Peer peer) {
      this.peer = peer;
    }
  }
}
