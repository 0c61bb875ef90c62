package io.kringle.pubsub.protocol.tree;

import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.messages.TreeMessage.FetchRequest;
import io.kringle.pubsub.messages.TreeMessage.FetchResponse;
import io.kringle.pubsub.messages.TreeMessage.Invite;
import io.kringle.pubsub.messages.TreeMessage.Invited;
import io.kringle.pubsub.messages.TreeMessage.JoinTree;
import io.kringle.pubsub.messages.TreeMessage.Leave;
import io.kringle.pubsub.messages.TreeMessage.NotParent;
import io.kringle.pubsub.messages.TreeMessage.ParentHeartbeat;
import io.kringle.pubsub.messages.TreeMessage.ProbeResponse;
import io.kringle.pubsub.messages.TreeMessage.Refresh;
import io.kringle.pubsub.protocol.cursor.Subscribers;
import io.kringle.pubsub.protocol.cursor.TopicLog;
import io.kringle.pubsub.protocol.cursor.TreeCursors;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * This node's membership in the multicast tree of one topic. The node is the root while it leads
 * the topic's ledger, and otherwise has a parent. {@link TopicFlow} moves the messages.
 */
public final class TopicNode {
  /** The maximum number of times that a join is pushed down; it is then dropped and retried. */
  private static final int MAX_DEPTH = 64;

  /** The token for which the topic counts, and its assumed heap. */
  final String token;

  final int bytes;

  private final TopicsContext context;
  private final String name;
  private final Id key;
  private final TopicLog log;
  private final Children children;
  private final TreeCursors cursors;
  private final Subscribers subscribers;
  private final ParentLink up;
  private final TopicFlow flow;
  private final RootLoader loader;
  private boolean isRoot;
  private int turn;

  TopicNode(
      TopicsContext context,
      DurableSubscriptions durables,
      RootLoader loader,
      String name,
      String token,
      int bytes) {
    this.token = token;
    this.bytes = bytes;
    this.loader = loader;
    this.context = context;
    this.name = name;
    this.key = Id.ofKey(name);
    this.log = new TopicLog(context, message -> flow().taken(message));
    this.children = new Children(context);
    this.cursors = new TreeCursors(context, name, log);
    this.subscribers = cursors.subscribers(durables, this::leaveIfUnneeded);
    this.up = new ParentLink(context, name, key, this::below);
    this.flow = new TopicFlow(context, name, key, log, children, cursors, up);
    this.turn = context.world().random().nextInt(1 << 16);
  }

  String name() {
    return name;
  }

  public Subscribers subscribers() {
    return subscribers;
  }

  public Children children() {
    return children;
  }

  Id key() {
    return key;
  }

  boolean isUnneeded() {
    return subscribers.isEmpty() && children.isEmpty();
  }

  public boolean isConnected() {
    return isRoot || up.isConnected();
  }

  /** Returns the known number of subscribers in this node's subtree. */
  int below() {
    return Math.min(TreeMessage.MAX_SUBSCRIBERS, subscribers.size() + children.below());
  }

  private TopicFlow flow() {
    return flow;
  }

  /** Returns the number of ancestors; 0 at the root and while disconnected. */
  public int depth() {
    return up.path().size();
  }

  /** Returns the nodes from the root to this node; empty while disconnected. */
  private List<Id> path() {
    if (!isConnected()) {
      return new ArrayList<>();
    }
    List<Id> path = new ArrayList<>(up.path());
    path.add(context.self().id());
    return path;
  }

  /**
   * Makes this node the root if it leads the ledger, once it has caught up with it; otherwise
   * ensures that it has or seeks a parent.
   */
  public void updateRole() {
    if (context.ledgers().leads(key)) {
      if (!isRoot) {
        loader.add(this);
      }
    } else if (isRoot || !up.isConnected() && !up.isJoining()) {
      isRoot = false;
      seekParent(false);
    }
  }

  long readFrom() {
    return flow.readFrom();
  }

  /**
   * Takes a page of the ledger, and becomes the root if that was the last. If the ledger is
   * damaged, no subscriber is confirmed until another node leads it.
   *
   * @return whether the call must be repeated for a further page
   */
  boolean catchUpIfLeading() {
    if (isRoot || !context.ledgers().leads(key)) {
      return false;
    }
    up.leave();
    isRoot = true;
    OptionalLong remaining = flow.readLedger();
    if (remaining.isEmpty() || remaining.getAsLong() > 0) {
      isRoot = false;
      return remaining.isPresent();
    }
    if (isRoot) {
      confirm();
      children.peers().forEach(this::beatTo);
    }
    return false;
  }

  /** Forwards committed items as the root, and returns the number of subscribers. */
  int appended(List<Ledgers.Item> items) {
    // The append has brought the ledger's end into memory, but not a backlog before it.
    if (items.isEmpty() || items.get(0).sequence() - 1 <= readFrom()) {
      catchUpIfLeading();
    }
    updateRole();
    if (isRoot) {
      flow.appended(items);
    }
    return below();
  }

  private void seekParent(boolean rootOnly) {
    if (isUnneeded()) {
      up.forget();
    } else {
      if (up.isConnected()) {
        context.counters().rejoined++;
      }
      up.join(rootOnly);
    }
  }

  private void leaveIfUnneeded() {
    if (isUnneeded() && !isRoot) {
      up.leave();
    }
  }

  /** Confirms waiting subscribers, which start after the latest known message. */
  public void confirm() {
    subscribers.connected(Math.max(log.last(), flow.target()));
  }

  private void beatTo(Peer child) {
    context
        .world()
        .send(child, new ParentHeartbeat(name, Math.max(0, log.last()), path(), log.epochs()));
  }

  /** Returns whether the peer is an ancestor, and so must not become a child. */
  boolean hangsBelow(Peer peer) {
    return up.isParent(peer) || up.path().contains(peer.id());
  }

  /**
   * Adds a child. A full node pushes the join down instead: all its children send an invitation,
   * and the joining node takes the first to arrive, which marks the path of lowest latency.
   */
  void adopt(JoinTree join, int depth) {
    Peer child = join.child();
    if (!join.isFallback() && children.isCrowdedFor(child)) {
      context.world().send(child, new TreeMessage.Crowded(name));
      return;
    }
    if (!children.hasRoomFor(child)) {
      if (depth < MAX_DEPTH) {
        Invite invite = new Invite(join, depth + 1);
        children.members().forEach(peer -> context.world().send(peer, invite));
      }
      return;
    }
    children.heard(child, join.below());
    if (isConnected()) {
      beatTo(child);
    }
  }

  /** Invites a joining node on behalf of a full parent. */
  public void invite(Invite invite) {
    Peer child = invite.join().child();
    if (!isUnneeded() && !context.isSelf(child.id()) && !hangsBelow(child)) {
      context.world().send(child, new Invited(name, invite.depth()));
    }
  }

  public void invited(Peer by, Invited invited) {
    if (!children.contains(by.id())) {
      up.invited(by, invited.depth());
    }
  }

  public void beat(Peer from, ParentHeartbeat beat) {
    boolean tooLong = beat.path().size() >= TreeMessage.MAX_PATH;
    boolean cycle = tooLong || beat.path().contains(context.self().id());
    boolean other = up.isConnected() && !up.isParent(from);
    if (isRoot || cycle || other || isUnneeded()) {
      context.world().send(from, new Leave(name));
      if (cycle && up.isParent(from)) {
        seekParent(true);
      }
    } else if (beat.path().isEmpty() || beat.epochs().current() < log.epochs().current()) {
      up.heard(from);
    } else if (!context.ring().isFailed(from.id())) {
      connected(from, beat);
    }
  }

  private void connected(Peer parent, ParentHeartbeat beat) {
    children.remove(parent.id());
    boolean changed = up.connected(parent, beat.path());
    boolean isNewEpoch = flow.enter(beat.epochs());
    flow.setTarget(beat.last(), changed);
    confirm();
    if (changed || isNewEpoch) {
      children.peers().forEach(this::beatTo);
    }
    flow.pullIfBehind();
  }

  public void refreshed(Peer from, Refresh refresh) {
    if (children.contains(from.id())) {
      children.heard(from, refresh.below());
      beatTo(from);
    } else {
      context.world().send(from, new NotParent(name));
    }
  }

  public void crowded() {
    up.crowded();
  }

  /** Fails the subscribers that wait here and below. Confirmed ones wait for the next attempt. */
  public void noRoom(TreeMessage.NoRoom refusal) {
    if (up.isJoining()) {
      children.peers().forEach(child -> context.world().send(child, refusal));
      subscribers.failWaiting(Failure.of(Failure.Kind.OVERLOADED, refusal.reason()));
    }
  }

  public void notParent(Peer from) {
    if (up.isParent(from)) {
      seekParent(false);
    }
  }

  public void left(Peer child) {
    children.remove(child.id());
    leaveIfUnneeded();
  }

  public void unreachable(Peer peer) {
    children.unreachable(peer.id());
    if (children.contains(peer.id())) {
      flow.used();
    }
    notParent(peer);
    leaveIfUnneeded();
  }

  void departed(Peer peer) {
    children.remove(peer.id());
    notParent(peer);
    leaveIfUnneeded();
  }

  void tick() {
    log.history().age();
    cursors.beat();
    children.dropLost();
    children.dropDenied(name);
    if (!isRoot && isUnneeded()) {
      up.leave();
      return;
    }
    if (up.isLost()) {
      seekParent(false);
    }
    updateRole();
    up.refreshIfDue();
    if (isConnected() && flow.needsBeat()) {
      children.peers().forEach(this::beatTo);
    }
    flow.pullIfBehind();
  }

  void shrinkHistory() {
    log.history().shrink();
    log.shrinkEarly();
    cursors.shrinkCache();
  }

  void end() {
    loader.remove(this);
    up.leave();
    log.history().clear();
    log.dropEarly();
  }

  public void carried(Peer from, List<NumberedMessage> messages) {
    if (isRoot || isUnneeded() || up.isConnected() && !up.isParent(from)) {
      context.world().send(from, new Leave(name));
    }
    if (!isRoot && !isUnneeded()) {
      up.heard(from);
      flow.carried(messages);
    }
  }

  public void pulled(FetchRequest pull) {
    flow.pulled(pull, isRoot);
  }

  public void caughtUp(FetchResponse pulled) {
    if (!isRoot) {
      flow.caughtUp(pulled);
    }
  }

  /** Describes this node's subscribers and children to an anycast. */
  public ProbeResponse probe(long bootId) {
    List<Subscribers.Local> active = subscribers.active();
    int inFlight = active.stream().mapToInt(Subscribers.Local::inFlight).sum();
    long rootMillis = context.ledgers().ledFor(key).toMillis();
    return new ProbeResponse(
        name,
        context.self(),
        bootId,
        active.size(),
        inFlight,
        turn++,
        rootMillis,
        children.branches());
  }

  void checkInvariants() {
    log.checkInvariants();
    children.checkInvariants();
    subscribers.checkInvariants();
    up.checkInvariants();
    flow.checkInvariants();
    Invariant.holds(!isRoot || !up.isConnected() && !up.isJoining(), "a root has a parent", name);
    Peer parent = up.parent();
    Invariant.holds(parent == null || !children.contains(parent.id()), "a parent is a child", name);
  }
}
