package io.kringle.node;

import io.kringle.KringleMembers;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Periodic;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Keeps a table of all members of the ring up to date, at a cost that does not grow with the ring.
 *
 * <p>The ring reports changes among this node's leaves. For the other nodes, two cursors circle the
 * table, and each queries one member per tick. The <em>scan</em> advances by one side of a leaf
 * set, because each reply lists the member's leaves and so reveals joins and departures around it.
 * The <em>refresh</em> visits every member, to see changes of its own state.
 *
 * <p>Invariant: what a member says about other nodes is only a reason to query them. A member is
 * added by its own reply, and removed by its own reply, its silence, or this node's ring. A peer is
 * queried at most once per tick, so contradicting replies cannot cause a loop.
 */
final class MemberMonitor {

  private static final Duration TICK = Duration.ofSeconds(1);
  private static final AskOptions TIMEOUT =
      new AskOptions(Duration.ofSeconds(2), Duration.ofMillis(500));

  /** Limits the queries that other nodes can cause. */
  private static final int MAX_QUERIES_PER_TICK = 64;

  private final LayerContext node;
  private final Supplier<NodeMessage.MemberReply> self;
  private final MemberTable table;
  private final BoundedMap<Id, RingMember> lastSeen;

  /** The peers to query when the limit allows it. Further peers are found again by the scan. */
  private final Set<Peer> doubtful = new LinkedHashSet<>();

  private final Set<Peer> inFlight = new HashSet<>();
  private final Set<Peer> queriedInTick = new HashSet<>();
  private Id scan;
  private Id refresh;
  private Timer timer = Timer.NONE;
  private boolean stopped;

  MemberMonitor(
      LayerContext node,
      Supplier<NodeMessage.MemberReply> self,
      MemberTable table,
      BoundedMap<Id, RingMember> lastSeen) {
    this.node = node;
    this.self = self;
    this.table = table;
    this.lastSeen = lastSeen;
    scan = node.ring().self().id();
    refresh = scan;
  }

  void start() {
    table.peers().forEach(this::doubt);
    timer = Periodic.every(node.world(), () -> TICK, this::tick);
    tick();
  }

  void stop() {
    stopped = true;
    timer.cancel();
  }

  int size() {
    return table.size();
  }

  void arrived(Peer leaf) {
    if (node.ring().isActive()) {
      query(leaf);
    }
  }

  void departed(Peer leaf, State state) {
    table.remove(leaf, state);
  }

  private void tick() {
    queriedInTick.clear();
    NodeMessage.MemberReply own = self.get();
    if (!own.profile().state().isServing()) {
      return;
    }
    node.ring().leafSet().peers().stream()
        .filter(leaf -> !table.contains(leaf) && !table.isFull())
        .forEach(this::query);
    refresh = advance(refresh, 1);
    if (!node.ring().leafSet().isWholeRing()) {
      scan = advance(scan, own.clockwise().size());
    }
    if (own.self().isClient()) {
      compare(own);
    } else {
      accept(own);
    }
    queryDoubtful();
  }

  /** Moves a cursor, and queries the member at its new position. */
  private Id advance(Id cursor, int steps) {
    Id position = cursor;
    for (int i = 0; i < steps; i++) {
      position = table.after(position).map(Peer::id).orElse(position);
    }
    table.find(position).ifPresent(this::query);
    return position;
  }

  private void query(Peer peer) {
    doubtful.remove(peer);
    boolean isSelf = peer.id().equals(node.ring().self().id());
    if (!isSelf && !queriedInTick.contains(peer) && inFlight.add(peer)) {
      queriedInTick.add(peer);
      send(peer, true);
    }
  }

  private void send(Peer peer, boolean mayRetry) {
    node.routing()
        .ask(
            peer,
            new NodeMessage.MemberQuery(),
            TIMEOUT,
            result -> answered(peer, result, mayRetry));
  }

  private void answered(Peer peer, Result<Message> result, boolean mayRetry) {
    if (stopped) {
      return;
    }
    if (result instanceof Result.Ok<Message> ok
        && ok.value() instanceof NodeMessage.MemberReply reply
        && reply.self().id().equals(peer.id())) {
      accept(reply);
    } else if (table.contains(peer) && !isLeaf(peer) && !isOverload(result)) {
      if (mayRetry) {
        // A closed connection fails a request at once, even if the peer is alive.
        send(peer, false);
        return;
      }
      table.remove(peer, State.UNREACHABLE);
      // The next member stands in for the leaves that this one would have listed.
      table.after(peer.id()).ifPresent(this::doubt);
    }
    inFlight.remove(peer);
    queryDoubtful();
  }

  private boolean isLeaf(Peer peer) {
    return node.ring().leafSet().contains(peer.id());
  }

  private static boolean isOverload(Result<Message> result) {
    return result.hasFailed(Failure.Kind.OVERLOADED);
  }

  private void accept(NodeMessage.MemberReply reply) {
    Peer peer = reply.self();
    RingMember member = reply.profile().toMember(peer);
    lastSeen.putNewest(peer.id(), member);
    if (member.state().isServing()) {
      table.put(peer, member);
      compare(reply);
    } else {
      State state = member.state() == State.JOINING ? State.UNREACHABLE : member.state();
      table.find(peer.id()).ifPresent(known -> table.remove(known, state));
    }
  }

  /** Doubts the leaves that the table lacks, and the members that the leaves should include. */
  private void compare(NodeMessage.MemberReply reply) {
    Id centre = reply.self().id();
    List<Peer> leaves =
        Stream.concat(reply.clockwise().stream(), reply.counterClockwise().stream()).toList();
    if (!table.isFull()) {
      leaves.stream().filter(leaf -> !table.contains(leaf)).forEach(this::doubt);
    }
    Id ahead = reach(reply.clockwise(), id -> id.minus(centre));
    Id behind = reach(reply.counterClockwise(), centre::minus);
    for (Peer known : table.between(centre.minus(behind), centre.plus(ahead))) {
      if (!known.id().equals(centre) && !leaves.contains(known)) {
        doubt(known);
      }
    }
  }

  /**
   * Returns the distance to the farthest leaf of a side. Leaves beyond half the circle do not
   * count: a side that has lost a leaf is filled with leaves of the other side until it is
   * repaired.
   */
  private static Id reach(List<Peer> side, UnaryOperator<Id> distance) {
    return side.stream()
        .map(leaf -> distance.apply(leaf.id()))
        .filter(each -> each.high() >= 0)
        .max(Id::compareTo)
        .orElse(Id.ZERO);
  }

  private void doubt(Peer peer) {
    if (doubtful.size() < KringleMembers.MAX_MEMBERS) {
      doubtful.add(peer);
    }
  }

  private void queryDoubtful() {
    while (!doubtful.isEmpty() && queriedInTick.size() < MAX_QUERIES_PER_TICK) {
      query(doubtful.iterator().next());
    }
  }
}
