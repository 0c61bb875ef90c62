package io.kringle.node;

import io.kringle.Health;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.RecoveryConsent;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Lazy;
import io.kringle.common.Result;
import io.kringle.common.access.GatewayCallers;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.clients.RecentCredentials;
import io.kringle.node.config.Release;
import io.kringle.node.config.StackConfig;
import io.kringle.node.entry.SecondRingRisk;
import io.kringle.node.health.HealthCheck;
import io.kringle.node.health.UnreachableMembers;
import io.kringle.node.metrics.StackMetrics;
import io.kringle.node.spi.Features;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.Layers;
import io.kringle.node.spi.Lifecycle;
import io.kringle.node.spi.MemberSettings;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.RequestLimits;
import io.kringle.node.spi.admission.CallWindows;
import io.kringle.node.tokens.TokenLookup;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Backups;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Records;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SuspendedCollections;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.protocol.AllSubjects;
import io.kringle.replication.protocol.Replication;
import io.kringle.replication.service.ChargedRequest;
import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.ServiceHost;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Arc;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.OtherRing;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.ring.membership.ClientRing;
import io.kringle.ring.membership.Membership;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import io.kringle.ring.membership.RingMessage;
import io.kringle.routing.GuardedRouting;
import io.kringle.routing.RelayListener;
import io.kringle.routing.Router;
import io.kringle.routing.RouterConfig;
import io.kringle.routing.Routing;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.secure.Trust;
import io.kringle.transport.nat.NatMessage;
import io.kringle.transport.nat.NatTraversal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Connects the protocol layers of a node, and dispatches each message to its layer. Simulated and
 * real nodes run the same stack. What differs between a member and a client lies in the {@link
 * Membership} and the {@link RolePart}, which the constructor chooses.
 */
public final class NodeStack implements Inbound, ProtocolStack {
  private final World world;
  private final Membership ring;
  private final Router router;
  private final NatTraversal nat;
  private final RolePart part;
  private final AllSubjects data;
  private final Lazy<ServiceHost> services;
  private final Layers layers;
  private final Lifecycle lifecycle;
  private final HealthCheck health;
  private final ClientGate gate;
  private final CallWindows windows;
  private final RecentCredentials credentials = new RecentCredentials();
  private final UnreachableMembers unreachable;
  private GatewayCallers callers = new GatewayCallers();

  /**
   * Creates the layers of a node that has not joined a ring.
   *
   * @param storage the records of the previous run, if any
   * @param remembered the peers that the node remembers; kept up to date
   */
  public NodeStack(
      World world,
      Codec codec,
      Peer self,
      StackConfig config,
      ArcStorage storage,
      RememberedPeers remembered) {
    this(
        world,
        codec,
        self,
        config,
        storage,
        remembered,
        UnaryOperator.identity(),
        UnaryOperator.identity());
  }

  /** Creates the layers with wrappers around the data that features use, for fault injection. */
  public NodeStack(
      World network,
      Codec codec,
      Peer self,
      StackConfig config,
      ArcStorage storage,
      RememberedPeers remembered,
      UnaryOperator<ItemCollections> between,
      UnaryOperator<Records> aroundRecords) {
    gate = new ClientGate(network, codec);
    ring =
        self.isClient()
            ? new ClientRing(network, config.ring(), self, remembered)
            : new Ring(
                network, config.ring(), self, remembered, config.defence().maxLeavesPerSubnet());
    unreachable = new UnreachableMembers(network, self);
    ring.listen(unreachable);
    router = new Router(network, codec, ring, RouterConfig.DEFAULT, config.defence());
    world = router.enableRelay(new Relayed());
    windows =
        new CallWindows(
            world, config.features().find(RequestLimits.class).map(RequestLimits::timeout));

    nat = new NatTraversal(world, ring, this::knownMembers, config.nat(), config.relay());
    ReplicationConfig replicating = config.replication();
    part =
        ring instanceof Ring member
            ? new MemberPart(world, codec, member, router, replicating, storage, remembered)
            : new ClientPart(world, codec, ring, router, replicating);
    data = part.subjects();
    if (config.defence().trust() == Trust.NO_NODE) {
      data.distrustRelays();
    }
    data.identifyCallers(credentials::labelOf, this::tokenOf);
    ClientIdentities identities = identities(self, config);
    services =
        new Lazy<>(() ->
            new ServiceHost(world, codec, ring, between.apply(data.collections()), identities));
    Records records = aroundRecords.apply(records());
    LayerContext context =
        new LayerContext(
            world,
            codec,
            ring,
            routing(),
            records,
            data::ledgers,
            slowLog(),
            services,
            identities,
            config.features(),
            nat,
            () -> callers);
    layers = Features.startLayers(context, self.isClient());
    lifecycle = part.newLifecycle(layers, members()::enter);
    health = part.newHealthCheck();
    members().serve(this, part.replication());
    TokenLookup.serve(this);
    network.links().prefer(new PinnedPeers(ring, part.replication(), nat), router::contacts);
  }

  private ClientIdentities identities(Peer self, StackConfig config) {
    String name = config.features().get(MemberSettings.class).name().orElse("");
    return new ClientIdentities(
        Optional.of(new ClientProfile(name, Release.VERSION)).filter(profile -> self.isClient()),
        credentials::of);
  }

  private String tokenOf(Message request) {
    return callers.isIdle()
        ? FairShare.ANONYMOUS
        : ChargedRequest.targetOf(request).map(callers::tokenOf).orElse(FairShare.ANONYMOUS);
  }

  @Override
  public void chargeTo(GatewayCallers gateway) {
    callers = gateway;
  }

  @Override
  public SlowLog slowLog() {
    return data.slowLog();
  }

  private List<Peer> knownMembers() {
    return Stream.concat(ring.leafSet().peers().stream(), router.contacts().stream()).toList();
  }

  /** Returns the replicated services, for their contract test. */
  public ServiceHost services() {
    return services.get();
  }

  /**
   * Returns the replication layer of a member; throws {@link IllegalStateException} in a client.
   */
  public Replication replication() {
    return part.replication()
        .orElseThrow(() -> new IllegalStateException("a client stores no replicas"));
  }

  /** Sets the task that {@linkplain Replication#onStorageRecovered restarts a member}. */
  public void onStorageRecovered(Runnable restart) {
    part.onStorageRecovered(restart);
  }

  @Override
  public Lifecycle lifecycle() {
    return lifecycle;
  }

  @Override
  public Layers layers() {
    return layers;
  }

  @Override
  public <L extends Layer> L layer(Class<L> type) {
    L layer = layers.find(type);
    if (layer == null) {
      throw Features.missing(type);
    }
    return layer;
  }

  /** Returns the NAT traversal, to which a real node attaches its sockets. */
  public NatTraversal nat() {
    return nat;
  }

  @Override
  public Id drawId() {
    return Id.random(world.random());
  }

  private MembersLayer members() {
    return layer(MembersLayer.class);
  }

  @Override
  public void received(Peer from, Message message) {
    received(from, world.links().grant(from), message);
  }

  @Override
  public void received(Peer from, Grant grant, Message message) {
    if (!gate.admits(from, grant, message)) {
      return;
    }
    credentials.received(from, grant);
    ring.heard(from);
    dispatch(from, message);
  }

  private void dispatch(Peer from, Message message) {
    unreachable.heard(from);
    switch (message) {
      case RoutingMessage routed -> router.received(from, routed);
      case ReplicationMessage replicated -> part.received(from, replicated);
      case RingMessage maintained -> {
        if (!members().intercept(from, maintained)) {
          ring.received(from, maintained);
        }
      }
      case NatMessage signal -> nat.received(from, signal);
      default -> {
        layers.startOwnerOf(message.getClass());
        layers.all().forEach(layer -> deliver(layer, from, message));
      }
    }
  }

  /** A restart would not help against a message that its sender can repeat. */
  // Justification for the broad catch: a defect in one feature must not stop the node.
  @SuppressWarnings("IllegalCatch")
  private void deliver(Layer layer, Peer from, Message message) {
    try {
      layer.received(from, message);
    } catch (RuntimeException fault) {
      world.contain("the handler of " + message.getClass().getSimpleName(), fault);
    }
  }

  @Override
  public void declined(Peer member, List<Message> unsent) {
    unsent.forEach(message -> world.send(member, message));
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    ring.unreachable(peer, reason);
    connectionLost(peer, reason);
  }

  @Override
  public void tunnelFailed(Peer peer, String reason) {
    ring.tunnelFailed(peer, reason);
    connectionLost(peer, reason);
  }

  @Override
  public long tokenVersion() {
    return world.links().tokenVersion();
  }

  @Override
  public Failure explain(Failure failure) {
    return unreachable.explain(failure);
  }

  private void connectionLost(Peer peer, String reason) {
    unreachable.failed(peer, reason);
    nat.unreachable(peer, reason);
    router.unreachable(peer, reason);
    part.unreachable(peer);
    layers.all().forEach(layer -> layer.unreachable(peer, reason));
  }

  @Override
  public void connectionRejected(String remote, String reason) {
    world.report(Event.of("connection-refused").with("remote", remote).with("reason", reason));
  }

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    ring.contactFailed(endpoint, reason);
  }

  @Override
  public void contactRefused(Endpoint endpoint, String reason) {
    ring.contactRefused(endpoint, reason);
  }

  @Override
  public void otherRing(Endpoint endpoint, OtherRing other, String reason) {
    ring.otherRing(endpoint, other, reason);
  }

  @Override
  public void claimed(Endpoint member, String reason) {
    ring.claimed(member, reason);
  }

  @Override
  public void contactIsSelf(Endpoint endpoint) {
    ring.contactIsSelf(endpoint);
  }

  @Override
  public void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    ring.dialBackFailed(endpoint, certain, reason);
  }

  @Override
  public void duplicateDetected(String reason) {
    ring.duplicateDetected(reason);
  }

  @Override
  public Optional<Id> ringId() {
    return ring.ringId();
  }

  @Override
  public RingView ring() {
    return ring;
  }

  @Override
  public CallWindows windows() {
    return windows;
  }

  @Override
  public Routing routing() {
    return new GuardedRouting(world, router);
  }

  @Override
  public Records records() {
    return data.records();
  }

  @Override
  public SuspendedCollections suspended() {
    return data.suspended();
  }

  @Override
  public Backups backups() {
    return data.backups();
  }

  @Override
  public void recover(long arc, RecoveryConsent consent, Consumer<Result<Recovery>> done) {
    part.recover(arc, consent, done);
  }

  @Override
  public void listMembers(Role role, Duration timeout, Consumer<Result<MemberList>> done) {
    members().list(new NodeMessage.DescribeNode(Optional.of(role), Grant.ALL), timeout, done);
  }

  @Override
  public void listResources(
      Role role, List<String> prefixes, Duration timeout, Consumer<Result<MemberList>> done) {
    members().listings.resources(role, prefixes, timeout, done);
  }

  @Override
  public void unavailableRanges(boolean acceptsRecent, Consumer<List<Arc>> done) {
    members().lostRanges.unavailable(this, acceptsRecent, done);
  }

  @Override
  public Health health() {
    return health.check(layers);
  }

  /**
   * Sets the function that adds the process's part to the node's description, and makes the node
   * learn its neighbours' names for its operator.
   */
  public void setHost(Function<Health, NodeInfo.Vitals> vitals, SecondRingRisk risk) {
    members().setHost(vitals, risk);
  }

  @Override
  public MetricsSnapshot metrics() {
    MetricsSnapshot metrics =
        StackMetrics.of(ring, router.stats(), nat.stats(), part.replication(), health());
    metrics.counter("clients.refused.messages", gate.refused());
    metrics.counter("clients.denied.messages", gate.denied());
    layers.all().forEach(layer -> layer.metrics(metrics));

    return metrics;
  }

  /**
   * Checks the invariants of every layer. They hold after each step.
   *
   * @throws IllegalStateException if one does not hold; the message names it
   */
  public void checkInvariants() {
    gate.checkInvariants();
    ring.checkInvariants();
    router.checkInvariants();
    nat.checkInvariants();
    part.checkInvariants();
    layers.all().forEach(Layer::checkInvariants);
  }

  /** Bypasses the ring, which judges a node only by its own connection to it. */
  private final class Relayed implements RelayListener {
    @Override
    public void received(Peer origin, Message message) {
      dispatch(origin, message);
    }

    @Override
    public void unreachable(Peer peer, String reason) {
      connectionLost(peer, reason);
    }
  }
}
