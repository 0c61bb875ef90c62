package io.kringle.pubsub.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.AnycastOptions;
import io.kringle.BroadcastReach;
import io.kringle.GroupOptions;
import io.kringle.ManycastReplies;
import io.kringle.PublishResult;
import io.kringle.SubscribeOptions;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.fixtures.FakeCollections;
import io.kringle.pubsub.Rejection;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.messages.ConsumerMessage;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.RingWideMessage;
import io.kringle.pubsub.messages.TopicWireNumbers;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.protocol.ReplicationWireNumbers;
import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.ring.membership.Ring;
import io.kringle.ring.membership.RingConfig;
import io.kringle.ring.membership.RingMessage;
import io.kringle.ring.membership.RingWireNumbers;
import io.kringle.routing.Router;
import io.kringle.routing.RouterConfig;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.routing.messages.RoutingWireNumbers;
import io.kringle.testkit.CheckedWorld;
import io.kringle.testkit.SimulatedNode;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Simulated nodes with routers and topics, over a ring that is given or over the real one. Messages
 * travel as bytes; the invariants of the topics are checked after each step of a node.
 */
public final class Cluster {
  static final String TOPIC = "news";
  private static final Id RING_ID = Id.ofKey("ring");
  private static final int LEAVES = 8;

  public final Simulation simulation;
  public final List<Node> nodes = new ArrayList<>();

  /** The nodes that the views of a fixed ring report as failed. */
  final Set<Id> presumedDead = new HashSet<>();

  private final SplittableRandom random;
  private final Codec codec = new KryoCodec(schema());
  private final TopicsConfig config;
  final FakeCollections.Shared collections;
  private long heapBytes = 512L << 20;
  public final FakeLedgers.Shared ledgers = new FakeLedgers.Shared(this::closestTo);

  private Cluster(long seed, TopicsConfig config) {
    this.simulation = new Simulation(seed, message -> codec.decodeSent(codec.encode(message)));
    this.random = new SplittableRandom(seed);
    this.config = config;
    this.collections = new FakeCollections.Shared(seed);
    collections.leaders = id -> Optional.of(ownerOf(id).items);
  }

  public static Schema schema() {
    Schema schema = new Schema();
    RingWireNumbers.register(schema);
    RoutingWireNumbers.register(schema);
    ReplicationWireNumbers.register(schema);
    TopicWireNumbers.register(schema);
    return schema;
  }

  /** On a ring that never changes. */
  public static Cluster fixed(long seed, int size, TopicsConfig config) {
    return fixed(new Cluster(seed, config), size);
  }

  static Cluster withHeap(long seed, int size, long heapBytes) {
    Cluster cluster = new Cluster(seed, TopicsConfig.DEFAULT);
    cluster.heapBytes = heapBytes;
    return fixed(cluster, size);
  }

  private static Cluster fixed(Cluster cluster, int size) {
    List<Peer> peers = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      peers.add(cluster.newPeer(i));
    }
    peers.forEach(peer ->
        cluster.start(peer, world -> FixedRing.of(peer, peers, LEAVES, cluster.presumedDead)));
    return cluster;
  }

  public static Cluster fixed(long seed, int size) {
    return fixed(seed, size, TopicsConfig.DEFAULT);
  }

  /** On a real ring, settled. */
  public static Cluster real(long seed, int size) {
    return real(seed, size, TopicsConfig.DEFAULT);
  }

  /** The same with other settings. */
  public static Cluster real(long seed, int size, TopicsConfig config) {
    Cluster cluster = new Cluster(seed, config);
    for (int i = 0; i < size; i++) {
      cluster.addReal();
    }
    cluster.run(5);
    return cluster;
  }

  public Node addReal() {
    Peer peer = newPeer(nodes.size());
    List<Endpoint> seeds =
        nodes.stream().filter(Node::isUp).map(node -> node.peer.endpoint()).toList();
    Node node =
        start(peer, world -> new Ring(world, RingConfig.DEFAULT, peer, new RememberedPeers()));
    Ring ring = (Ring) node.ring;
    if (seeds.isEmpty()) {
      ring.create(RING_ID);
    } else {
      ring.join(seeds, joined -> assertThat(joined.isOk()).as(joined.toString()).isTrue());
    }
    simulation.runUntil(ring::isActive, Duration.ofSeconds(30));
    return node;
  }

  private Peer newPeer(int number) {
    return new Peer(Id.random(random), new Endpoint("10.0.0.1", 1 + number), number);
  }

  private Node start(Peer peer, Function<World, RingView> ring) {
    List<Node> started = new ArrayList<>();
    simulation.start(
        peer,
        world -> {
          Node node = new Node(peer, world, ring);
          started.add(node);
          return node;
        });
    nodes.add(started.get(0));
    return started.get(0);
  }

  public void run(double seconds) {
    simulation.run(Duration.ofNanos((long) (seconds * 1e9)));
  }

  public List<Node> live() {
    return nodes.stream().filter(Node::isUp).toList();
  }

  /** The live node that a dumb search finds closest. */
  public Node rootOf(String topic) {
    return ownerOf(Id.ofKey(topic));
  }

  Node ownerOf(Id id) {
    Peer root = closestTo(id);
    return nodes.stream().filter(node -> node.peer.equals(root)).findFirst().orElseThrow();
  }

  private Peer closestTo(Id key) {
    return simulation.live().stream()
        .map(SimulatedNode::peer)
        .reduce((best, peer) -> key.isCloserTo(peer.id(), best.id()) ? peer : best)
        .orElseThrow();
  }

  /** Subscribes at every node; all are confirmed when this returns. */
  public List<Listener> subscribeAll() {
    List<Listener> listeners = new ArrayList<>();
    live().forEach(node -> listeners.add(node.subscribe(TOPIC)));
    awaitConfirmed(listeners);
    return listeners;
  }

  public void awaitConfirmed(List<Listener> listeners) {
    simulation.runUntil(
        () -> listeners.stream().allMatch(Listener::isConfirmed), Duration.ofSeconds(10));
    assertThat(listeners).as(this::toString).allMatch(Listener::isConfirmed);
  }

  @Override
  public String toString() {
    return "seed " + simulation.seed();
  }

  /** One node. */
  public final class Node implements Inbound {
    public final Peer peer;
    public final RingView ring;
    public final Router router;
    final Topics topics;
    final LeaderMemory memory;
    final FakeCollections items;
    final ServiceHost services;
    final Broadcasts broadcasts;
    String token = FairShare.ANONYMOUS;
    final List<String> heard = new ArrayList<>();
    private boolean assembled;

    Node(Peer peer, World world, Function<World, RingView> makeRing) {
      World checked = new CheckedWorld(world, this::check);
      this.peer = peer;
      this.ring = makeRing.apply(checked);
      this.router = new Router(checked, codec, ring, RouterConfig.DEFAULT);
      if (ring instanceof Ring real) {
        real.nextHopFinder((target, usable) -> router.nextHop(target).filter(usable));
      }
      World sized =
          new ForwardingWorld(checked) {
            @Override
            public long maxHeapBytes() {
              return heapBytes;
            }
          };
      this.items = new FakeCollections(sized, codec, collections);
      collections.started(items);
      this.services = new ServiceHost(sized, codec, ring, items, ClientIdentities.OPEN);
      this.memory = services.memory();
      this.topics =
          new Topics(
              sized, ring, router, new FakeLedgers(checked, peer, ledgers), services, config);
      this.broadcasts = new Broadcasts(sized, ring, router, () -> token);
      broadcasts.listen(message -> heard.add(message.payload().toUtf8()));
      assembled = true;
    }

    public boolean isUp() {
      return simulation.live().stream().anyMatch(live -> live.peer().equals(peer));
    }

    public Listener subscribe(String topic) {
      Listener listener = new Listener(this);
      topics.subscribe(topic, listener, listener::subscribed);
      return listener;
    }

    public Taker subscribe(SubscribeOptions options) {
      Taker acceptor = new Taker(simulation);
      topics.subscribe(TOPIC, acceptor, options, acceptor);
      return acceptor;
    }

    public Outcome<PublishResult> publish(String topic, String text) {
      Outcome<PublishResult> outcome = new Outcome<>();
      topics.publish(topic, Bytes.utf8(text), outcome);
      return outcome;
    }

    public Outcome<Bytes> anycast(String topic, String text) {
      Outcome<Bytes> outcome = new Outcome<>();
      topics.anycast(
          topic,
          Bytes.utf8(text),
          AnycastOptions.DEFAULT.withTimeout(Duration.ofSeconds(20)),
          outcome);
      return outcome;
    }

    public Outcome<Bytes> anycast(String topic, String text, AnycastOptions options) {
      Outcome<Bytes> outcome = new Outcome<>();
      topics.anycast(topic, Bytes.utf8(text), options, outcome);
      return outcome;
    }

    public Outcome<ManycastReplies> manycast(
        String topic, String text, int acceptors, AnycastOptions options) {
      Outcome<ManycastReplies> outcome = new Outcome<>();
      topics.manycast(topic, Bytes.utf8(text), acceptors, options, outcome);
      return outcome;
    }

    public Worker join(String topic, String group, GroupOptions options) {
      Worker worker = new Worker(this);
      topics.join(topic, group, worker, options, worker.joined);
      return worker;
    }

    <R extends Message> Outcome<R> call(Id consumer, LeaderRequest<R> request) {
      Outcome<R> outcome = new Outcome<>();
      services.client(ConsumerMessage.KIND).orElseThrow().call(consumer, request, outcome);
      simulation.runUntil(() -> outcome.result != null, Duration.ofSeconds(15));
      return outcome;
    }

    public Outcome<BroadcastReach> broadcast(String text) {
      Outcome<BroadcastReach> outcome = new Outcome<>();
      broadcasts.broadcast(Bytes.utf8(text), Duration.ofSeconds(10), outcome);
      return outcome;
    }

    private void check() {
      if (assembled) {
        topics.checkInvariants();
        broadcasts.checkInvariants();
      }
    }

    @Override
    public void received(Peer from, Message message) {
      switch (message) {
        case RoutingMessage routing -> router.received(from, routing);
        case RingMessage forRing -> ((Ring) ring).received(from, forRing);
        case RingWideMessage ringWide -> broadcasts.received(from, ringWide);
        case GroupMessage.Handled handled -> topics.handled(from, handled);
        default -> topics.received(from, (TreeMessage) message);
      }
      check();
    }

    @Override
    public void unreachable(Peer lost, String reason) {
      if (ring instanceof Ring real) {
        real.unreachable(lost, reason);
      }
      router.unreachable(lost, reason);
      topics.unreachable(lost);
      check();
    }

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {
      ((Ring) ring).contactFailed(endpoint, reason);
    }

    @Override
    public String toString() {
      return peer.toString();
    }
  }

  /**
   * A subscriber that writes down what it is told; it takes every anycast unless it is told
   * otherwise.
   */
  public static final class Listener implements TopicOperations.Subscriber {
    final Node node;
    final List<String> texts = new ArrayList<>();
    final List<Long> sequences = new ArrayList<>();
    final List<String> offers = new ArrayList<>();
    final List<Result<TopicOperations.Subscription>> subscriptions = new ArrayList<>();
    Consumer<Consumer<Result<Bytes>>> decision =
        decide -> decide.accept(Result.ok(Bytes.utf8("done")));

    Listener(Node node) {
      this.node = node;
    }

    public void subscribed(Result<TopicOperations.Subscription> result) {
      subscriptions.add(result);
      assertThat(subscriptions).as("told once").hasSize(1);
    }

    public boolean isConfirmed() {
      return subscriptions.size() == 1 && subscriptions.get(0).isOk();
    }

    public void cancel(Runnable done) {
      ((Result.Ok<TopicOperations.Subscription>) subscriptions.get(0)).value().cancel(done);
    }

    @Override
    public void received(TopicOperations.Event event) {
      texts.add(event.payload().toUtf8());
      sequences.add(event.sequence());
    }

    @Override
    public void offered(
        TopicOperations.Event event, Duration timeout, Consumer<Result<Bytes>> decide) {
      offers.add(event.payload().toUtf8());
      decision.accept(decide);
    }

    @Override
    public String toString() {
      return node + " " + subscriptions + " got " + texts;
    }
  }

  /** A member of a group; it acknowledges at once unless it is told otherwise. */
  public static final class Worker implements TopicOperations.Member {
    final Node node;
    final Outcome<TopicOperations.Membership> joined = new Outcome<>();
    final List<Long> sequences = new ArrayList<>();
    final List<Bytes> payloads = new ArrayList<>();
    final List<Integer> deliveries = new ArrayList<>();
    Consumer<Consumer<Boolean>> work = handled -> handled.accept(true);

    Rejection failure = Rejection.NONE;

    Worker(Node node) {
      this.node = node;
    }

    @Override
    public Rejection lastFailure() {
      return failure;
    }

    public boolean hasJoined() {
      return joined.result != null && joined.result.isOk();
    }

    @Override
    public void deliver(TopicOperations.Event event, Consumer<Boolean> handled) {
      assertThat(hasJoined()).as("a member of its group").isTrue();
      sequences.add(event.sequence());
      payloads.add(event.payload());
      deliveries.add(event.delivery());
      work.accept(handled);
    }

    @Override
    public String toString() {
      return node + " " + joined + " got " + sequences;
    }
  }

  /** What a callback was told: once. */
  public static final class Outcome<T> implements Consumer<Result<T>> {
    public @Nullable Result<T> result;

    @Override
    public void accept(Result<T> told) {
      assertThat(result).as("told once").isNull();
      result = told;
    }

    public T value() {
      assertThat(result).isInstanceOf(Result.Ok.class);
      return ((Result.Ok<T>) result).value();
    }

    @Override
    public String toString() {
      return String.valueOf(result);
    }
  }
}
