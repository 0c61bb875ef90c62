package io.kringle.node;

import io.kringle.ClientList;
import io.kringle.Finding;
import io.kringle.Health;
import io.kringle.KringleMembers;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.SlowOperations;
import io.kringle.common.Async;
import io.kringle.common.BoundedMap;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.clients.ClientDirectory;
import io.kringle.node.clients.Clients;
import io.kringle.node.config.Release;
import io.kringle.node.config.SharedSettings;
import io.kringle.node.entry.SecondRingRisk;
import io.kringle.node.slow.SlowCensus;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.Layers;
import io.kringle.node.spi.MemberSettings;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.protocol.Replication;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import io.kringle.ring.TimeOfDay;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges node descriptions, such as names and tags, with other nodes, and caches theirs. It
 * sends at most one query of its own accord for each new leaf; {@link RingWalk} and {@link
 * MemberMonitor} send the others, on demand.
 */
final class MembersLayer implements ClientDirectory, RingListener {

  /** Lets a new leaf finish joining before it is asked for its name. */
  private static final Duration NAME_QUERY_DELAY = Duration.ofSeconds(1);

  private final LayerContext context;

  /** {@code STOPPED} or {@code LEFT} for the leaves that announced it and have not returned. */
  private final BoundedMap<Peer, State> farewells = new BoundedMap<>(NodeMessage.MAX_PEERS);

  /** The latest response of each member, to name it when it no longer responds. */
  private final BoundedMap<Id, RingMember> lastSeen = new BoundedMap<>(KringleMembers.MAX_MEMBERS);

  private final IdAssigner ids;
  final Listings listings;
  final LostRanges lostRanges;
  final RingRecovery recovery;
  final Clients clients;

  /** Set by {@link #serve}, before the node's first step. */
  private @Nullable ProtocolStack stack;

  private State state = State.JOINING;
  private boolean isLearningNames;
  private Function<Health, NodeInfo.Vitals> host =
      health ->
          new NodeInfo.Vitals(health, OptionalLong.empty(), OptionalLong.empty(), Optional.empty());
  private Consumer<State> stateListener = changed -> {};
  private Optional<Replication> replication = Optional.empty();
  private Optional<SecondRingRisk> secondRing = Optional.empty();
  private Optional<MemberMonitor> monitor = Optional.empty();
  private Optional<ClockMonitor> clocks = Optional.empty();

  MembersLayer(LayerContext context) {
    this.context = context;
    ids = new IdAssigner(context);
    clients = new Clients(context);
    listings = new Listings(context.world(), this::list, clients::list);
    lostRanges = new LostRanges(context.world(), this::walk);
    recovery = new RingRecovery(context.routing(), this::walk);
  }

  static MembersLayer of(ProtocolStack stack) {
    return stack.layer(MembersLayer.class);
  }

  /** Connects this layer to the ring and to routing, and returns it. */
  MembersLayer listen() {
    context.ring().listen(this);
    clients.listen();
    SlowCensus.serve(context);
    context
        .routing()
        .onDeliver(
            NodeMessage.MemberQuery.class,
            (delivery, query, responder) -> responder.reply(reply()));
    context.world().monitorTimeOfDay(this::compareClocks);
    return this;
  }

  private void compareClocks(TimeOfDay time) {
    clocks = Optional.of(new ClockMonitor(context, time));
    clocks.get().start();
  }

  /** Registers the handlers that need the whole stack. */
  void serve(ProtocolStack whole, Optional<Replication> local) {
    stack = whole;
    replication = local;
    // The response has the leaf's number of replicas, which may then differ from this node's.
    isLearningNames |=
        local.isPresent() && local.get().replicas() != ReplicationConfig.DEFAULT.replicas();
    Routing routing = context.routing();
    routing.onDeliver(
        NodeMessage.DescribeNode.class,
        (delivery, request, responder) -> responder.reply(describe(request, delivery.origin())));
    routing.onDeliver(
        NodeMessage.CountHops.class,
        (delivery, request, responder) ->
            responder.reply(new NodeMessage.HopCount(delivery.hops())));
    routing.onDeliver(
        NodeMessage.RecoverArc.class,
        (delivery, request, responder) ->
            whole.recover(
                request.arc(),
                request.consent(),
                result ->
                    responder.reply(
                        result.<Message>fold(
                            found -> found,
                            failure -> new NodeMessage.RecoveryFailed(failure.message())))));
    ids.serve((sector, done) ->
        walk(sector, IdAssigner.WALK_TIMEOUT, (list, nodes) -> done.accept(nodes)));
  }

  /** Lists the members in a sector, and collects the descriptions of those that respond. */
  private void walk(
      Arc sector,
      Duration timeout,
      BiConsumer<MemberList, Collection<NodeMessage.NodeDescription>> done) {
    new RingWalk(context.world(), context.routing(), lastSeen, sector, leaves(), done)
        .start(describe(), NodeMessage.DescribeNode.ALL, timeout, denial -> {});
  }

  private NodeMessage.MemberReply reply() {
    LeafSet leaves = leaves();
    return new NodeMessage.MemberReply(
        leaves.self(),
        profile(),
        leaves.clockwise(),
        leaves.counterClockwise(),
        replication.map(Replication::replicas).orElse(0));
  }

  @Override
  public void include(Collection<VerifiedClient> programs) {
    clients.include(programs);
  }

  private NodeMessage.Profile profile() {
    return NodeMessage.Profile.of(context.settings().get(MemberSettings.class), state);
  }

  NodeMessage.NodeDescription describe() {
    return describe(Grant.OPEN, Grant.ALL);
  }

  private NodeMessage.NodeDescription describe(NodeMessage.DescribeNode request, Peer origin) {
    return describe(
        request.part().isEmpty() ? Grant.OPEN : context.world().links().grant(origin),
        request.prefixes());
  }

  private NodeMessage.NodeDescription describe(Grant grant, List<String> prefixes) {
    ProtocolStack node = Objects.requireNonNull(stack);
    NodeMessage.NodeVitals vitals = NodeMessage.NodeVitals.of(host.apply(node.health()));
    List<NodeMessage.Resources> resources = resources(node.layers(), grant, prefixes);
    LeafSet leaves = leaves();
    Id self = leaves.self().id();
    Arc owned = leaves.self().isClient() ? new Arc(self, self) : leaves.arc();
    return new NodeMessage.NodeDescription(
        context.ring().self(),
        node.ringId(),
        context.ring().isActive(),
        owned.from(),
        owned.to(),
        leaves.successor(),
        leaves.clockwise(),
        leaves.counterClockwise(),
        node.records().countedArcs().stream().map(arc -> arc.visibleTo(grant)).toList(),
        profile(),
        farewells.keySet().stream().filter(peer -> farewells.get(peer) == State.STOPPED).toList(),
        resources,
        grant.ringDenial(Role.MONITOR).isEmpty() ? vitals : vitals.withoutDetails(),
        ids.reserved(),
        context.settings().get(SharedSettings.class).changed(),
        Release.FORMAT);
  }

  private static List<NodeMessage.Resources> resources(
      Layers layers, Grant grant, List<String> prefixes) {
    Map<String, List<String>> byKind = new TreeMap<>();
    for (Layer layer : layers.all()) {
      Predicate<String> isVisible =
          name ->
              prefixes.stream().anyMatch(name::startsWith)
                  && grant.nameDenial(layer.resourceRole(), name).isEmpty();
      byKind.putAll(layer.resources(isVisible));
    }
    return byKind.entrySet().stream()
        .map(kind -> new NodeMessage.Resources(kind.getKey(), kind.getValue()))
        .toList();
  }

  /** Also asks each new leaf for its name from now on, so that it can be named once it is dead. */
  void setHost(Function<Health, NodeInfo.Vitals> vitals, SecondRingRisk risk) {
    context.ring().listen(risk);
    secondRing = Optional.of(risk);
    host = vitals;
    isLearningNames = true;
  }

  /** Lists all members, with their responses to a request. */
  void list(NodeMessage.DescribeNode request, Duration timeout, Consumer<Result<MemberList>> done) {
    new RingWalk(
            context.world(),
            context.routing(),
            lastSeen,
            Arc.CIRCLE,
            leaves(),
            (list, nodes) -> done.accept(Result.ok(list)))
        .start(
            describe(Grant.OPEN, request.prefixes()),
            request,
            timeout,
            denial -> done.accept(Result.failed(denial)));
  }

  void listSlow(Duration timeout, Consumer<Result<SlowOperations>> done) {
    Async<MemberList> members = listed -> list(NodeMessage.DescribeNode.ALL, timeout, listed);
    members
        .then(ring -> {
          Async<ClientList> names =
              named -> clients.list(ring, timeout, all -> named.accept(Result.ok(all)));
          return names.then(all -> new SlowCensus(context.routing(), ring, all).list());
        })
        .start(done);
  }

  private LeafSet leaves() {
    return context.ring().leafSet();
  }

  /** A client does not ask, since it would have to dial all its leaves. */
  private void queryName(Peer leaf) {
    if (context.ring().isBetweenMembers(leaf) && context.ring().leafSet().contains(leaf.id())) {
      context
          .routing()
          .ask(
              leaf,
              new NodeMessage.MemberQuery(),
              AskOptions.within(Duration.ofSeconds(5)),
              result -> {
                if (result instanceof Result.Ok<Message> ok
                    && ok.value() instanceof NodeMessage.MemberReply reply) {
                  lastSeen.putNewest(leaf.id(), reply.profile().toMember(leaf));
                  replication.ifPresent(local -> local.learnReplicas(leaf, reply.replicas()));
                } else if (leaves().peers().contains(leaf)) {
                  // A follower that assumes too many replicas would overlook its removal.
                  context.world().after(NAME_QUERY_DELAY, () -> queryName(leaf));
                }
              });
    }
  }

  State state() {
    return state;
  }

  /** Sets the listener for this node's state, and calls it with the current state. */
  void onStateChange(Consumer<State> listener) {
    stateListener = listener;
    listener.accept(state);
  }

  /** Changes this node's state, unless the node has stopped or left. */
  void enter(State next) {
    if (state != State.STOPPED && state != State.LEFT) {
      state = next.isServing() && !context.ring().isActive() ? State.JOINING : next;
      stateListener.accept(state);
      if (state.isServing()) {
        clients.start();
      } else {
        clients.stop();
      }
    }
  }

  /** Starts to keep {@code table} up to date, unless that has been started before. */
  void startMonitor(MemberTable table) {
    if (monitor.isEmpty()) {
      MemberMonitor started = new MemberMonitor(context, this::reply, table, lastSeen);
      monitor = Optional.of(started);
      started.start();
    }
  }

  void stopMonitor() {
    monitor.ifPresent(MemberMonitor::stop);
    monitor = Optional.empty();
  }

  /** Sees each message before the ring does, and returns whether it is for this layer alone. */
  boolean intercept(Peer from, RingMessage message) {
    if (message instanceof RingMessage.Leaving leaving
        && context.ring().leafSet().contains(from.id())) {
      farewells.putNewest(from, leaving.permanent() ? State.LEFT : State.STOPPED);
    }
    return message instanceof RingMessage.JoinRequest request && ids.relay(from, request);
  }

  @Override
  public void joined() {
    enter(State.UP);
    if (isLearningNames) {
      context.ring().leafSet().peers().forEach(this::queryName);
    }
  }

  @Override
  public void arrived(Peer peer) {
    ids.release(peer);
    farewells.keySet().removeIf(each -> each.id().equals(peer.id()));
    monitor.ifPresent(running -> running.arrived(peer));
    if (isLearningNames) {
      context.world().after(NAME_QUERY_DELAY, () -> queryName(peer));
    }
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    monitor.ifPresent(
        running -> running.departed(peer, farewells.getOrDefault(peer, State.UNREACHABLE)));
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    clients.unreachable(peer);
  }

  @Override
  public void stop(Runnable done) {
    enter(State.STOPPED);
    done.run();
  }

  @Override
  public void health(HealthReport report) {
    secondRing.ifPresent(risk -> risk.health(report));
    clocks.ifPresent(running -> running.health(report));
    if (monitor.filter(running -> running.size() >= KringleMembers.MAX_MEMBERS).isPresent()) {
      report.warning(
          Finding.MEMBER_LIST_PARTIAL,
          "member listeners know only %d members, which is the maximum"
              .formatted(KringleMembers.MAX_MEMBERS));
    }
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    metrics.gauge("members.monitored", monitor.map(MemberMonitor::size).orElse(0));
    metrics.gauge("clock.skew.seconds", clocks.map(ClockMonitor::skewSeconds).orElse(0.0));
    clients.metrics(metrics);
    metrics.series("build.info", 1, "version", Release.VERSION);
  }
}
