package io.kringle.node;

import io.kringle.KringleMembers;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.node.NodeMessage.NodeDescription;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Lists all nodes of the ring by asking each discovered node for its peers. The walk queries every
 * peer that an earlier response names as a leaf or as a member of a replica group. Each node is
 * named by many others, so a single node cannot hide one. Used in steps of one node.
 *
 * <p>A response names only nearby nodes. So in a large ring, the walk also asks the owners of a few
 * distant ids for their peers, and spreads from there too.
 *
 * <p>A node may be named at several addresses. They are tried one at a time, because a failed dial
 * fails all requests to that id.
 */
final class RingWalk {

  private static final AskOptions TIMEOUT =
      new AskOptions(Duration.ofSeconds(1), Duration.ofMillis(500));
  private static final int CONCURRENCY = 32;

  /** Each start reveals a leaf set per round trip, so a few use up the concurrency. */
  private static final int MAX_STARTS = 4;

  /** The timeout starts again after this many responses, as a large ring needs more time. */
  static final int RESPONSES_PER_TIMEOUT = 250;

  /** The ring probes an address that has failed, and those dials fail requests to the id too. */
  private static final Duration NEXT_ADDRESS_DELAY = Duration.ofMillis(250);

  /** Limits the queries that one response can cause. */
  private static final int MAX_NEW_PEERS = 128;

  private final World world;
  private final Routing routing;
  private final BoundedMap<Id, RingMember> lastSeen;
  private final Arc sector;
  private final LeafSet leaves;
  private final BiConsumer<MemberList, Collection<NodeDescription>> done;
  private final Set<Peer> named = new HashSet<>();
  private final Queue<Peer> waiting = new ArrayDeque<>();

  /** The nodes with a query in flight, and the other addresses at which they were named. */
  private final Map<Id, List<Peer>> inFlight = new HashMap<>();

  private final Map<Id, NodeDescription> responses = new LinkedHashMap<>();

  /** Converted on arrival, so that no single step takes long in a large ring. */
  private final Map<Id, NodeInfo> infos = new HashMap<>();

  private final Map<Id, Peer> silent = new LinkedHashMap<>();
  private NodeMessage.DescribeNode request = NodeMessage.DescribeNode.ALL;
  private Consumer<Failure> denied = denial -> {};
  private Id origin = Id.ZERO;
  private Duration timeout = Duration.ZERO;
  private Timer deadline = Timer.NONE;
  private boolean finished;

  /** Creates a walk that queries only the nodes in {@code sector}. */
  RingWalk(
      World world,
      Routing routing,
      BoundedMap<Id, RingMember> lastSeen,
      Arc sector,
      LeafSet leaves,
      BiConsumer<MemberList, Collection<NodeDescription>> done) {
    this.sector = sector;
    this.leaves = leaves;
    this.world = world;
    this.routing = routing;
    this.lastSeen = lastSeen;
    this.done = done;
  }

  /** Starts the walk. If this client may not send the request, {@code onDenial} runs instead. */
  void start(
      NodeDescription self,
      NodeMessage.DescribeNode describe,
      Duration timeout,
      Consumer<Failure> onDenial) {
    request = describe;
    denied = onDenial;
    origin = self.self().id();
    this.timeout = timeout;
    restartTimeout();
    accept(self);
    if (self.self().isClient()) {
      responses.remove(origin);
      infos.remove(origin);
    }
    if (sector.isCircle()) {
      leaves.sectors(MAX_STARTS).stream()
          .skip(1)
          .forEach(each -> startAt(origin.plus(each.from())));
    }
    proceed();
  }

  private void restartTimeout() {
    deadline.cancel();
    deadline = world.after(timeout, () -> finish(true));
  }

  /**
   * Only speeds the walk up, so nothing waits for the response. Any node may have sent it, so it
   * counts only as a list of peers to query.
   */
  private void startAt(Id id) {
    routing.ask(
        id,
        request,
        TIMEOUT,
        reply -> {
          if (reply instanceof Result.Ok<Message> ok
              && ok.value() instanceof NodeDescription node) {
            addPeers(node);
            proceed();
          }
        });
  }

  private void accept(NodeDescription node) {
    if (!finished && responses.putIfAbsent(node.self().id(), node) == null) {
      infos.put(node.self().id(), NodeInfos.of(node));
      if (responses.size() % RESPONSES_PER_TIMEOUT == 0) {
        restartTimeout();
      }
    }
    silent.remove(node.self().id());
    addPeers(node);
  }

  private void addPeers(NodeDescription node) {
    List<Peer> peers =
        node.peers()
            .filter(peer -> sector.contains(peer.id()) && !named.contains(peer))
            .distinct()
            .limit(MAX_NEW_PEERS)
            .toList();
    named.addAll(peers);
    waiting.addAll(peers);
  }

  private void proceed() {
    while (!finished && inFlight.size() < CONCURRENCY && !waiting.isEmpty()) {
      Id id = waiting.element().id();
      if (responses.containsKey(id)) {
        waiting.remove();
      } else if (inFlight.containsKey(id)) {
        inFlight.get(id).add(waiting.remove());
      } else if (responses.size() + silent.size() + inFlight.size() < KringleMembers.MAX_MEMBERS) {
        Peer peer = waiting.remove();
        inFlight.put(id, new ArrayList<>());
        routing.ask(peer, request, TIMEOUT, reply -> answered(peer, reply));
      } else {
        break;
      }
    }
    if (!finished && inFlight.isEmpty()) {
      finish(
          responses.isEmpty()
              || !waiting.isEmpty()
              || responses.values().stream().anyMatch(this::isBeforeGap));
    }
  }

  private void answered(Peer peer, Result<Message> reply) {
    if (reply.denial().isPresent() && !finished) {
      finished = true;
      deadline.cancel();
      denied.accept(reply.denial().get());
    } else if (reply instanceof Result.Ok<Message> ok
        && ok.value() instanceof NodeDescription node
        && node.self().id().equals(peer.id())) {
      accept(node);
    } else if (!responses.containsKey(peer.id())) {
      silent.putIfAbsent(peer.id(), peer);
      // A client that has heard from nobody may have stalled itself, and has nothing to report yet.
      if (responses.isEmpty()
          && reply instanceof Result.Failed<Message> failed
          && failed.failure().kind() == Failure.Kind.TIMEOUT) {
        waiting.add(peer);
      }
    }
    if (responses.containsKey(peer.id()) || inFlight.getOrDefault(peer.id(), List.of()).isEmpty()) {
      release(peer.id());
    } else {
      world.after(NEXT_ADDRESS_DELAY, () -> release(peer.id()));
    }
  }

  private void release(Id id) {
    Optional.ofNullable(inFlight.remove(id)).ifPresent(waiting::addAll);
    proceed();
  }

  /** Whether unknown nodes may follow the silent leaves of a node. */
  private boolean isBeforeGap(NodeDescription node) {
    return !node.clockwise().isEmpty()
        && node.clockwise().stream().noneMatch(leaf -> responses.containsKey(leaf.id()));
  }

  private void finish(boolean partial) {
    if (finished) {
      return;
    }
    finished = true;
    deadline.cancel();
    Comparator<Id> clockwise = Comparator.comparing(id -> id.minus(origin));
    Map<Id, NodeInfo> reports = new TreeMap<>(clockwise);
    Map<Id, RingMember> members = new TreeMap<>(clockwise);
    Map<Id, List<Peer>> stopped =
        responses.values().stream()
            .flatMap(node -> node.stopped().stream())
            .collect(Collectors.groupingBy(Peer::id));
    silent.forEach(
        (id, peer) -> members.put(id, absent(peer, stopped.getOrDefault(id, List.of()))));
    reports.putAll(infos);
    reports.forEach((id, report) -> members.put(id, report.member()));
    reports.forEach((id, report) -> lastSeen.putNewest(id, report.member()));
    done.accept(
        new MemberList(List.copyOf(members.values()), List.copyOf(reports.values()), partial),
        responses.values());
  }

  private RingMember absent(Peer peer, List<Peer> farewells) {
    boolean stopped = farewells.stream().anyMatch(each -> each.incarnation() == peer.incarnation());
    return lastSeen
        .getOrDefault(peer.id(), NodeMessage.Profile.UNKNOWN.toMember(peer))
        .withState(stopped ? State.STOPPED : State.UNREACHABLE);
  }
}
