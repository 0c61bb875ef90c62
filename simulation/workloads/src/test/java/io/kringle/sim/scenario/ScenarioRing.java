package io.kringle.sim.scenario;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.replication.ArcStatus;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.testkit.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The nodes of a scenario, the network between them, and the trace of what they do. */
final class ScenarioRing {
  private static final int SEEDS = 3;

  /** Behind a receiver that is down, or to which the link is cut. */
  private static final String LOST = "✗";

  private final Codec codec = new KryoCodec(Schemas.all());
  private final Simulation simulation;
  private final ScenarioTrace trace;
  private final ArcHistory arcs = new ArcHistory(this::changed);
  private final Map<String, ScenarioNode> nodes = new TreeMap<>();
  private MessageFilter filter = new MessageFilter(codec, List.of());
  private List<String> focus = List.of();
  private long changedAt;

  /** A ring without nodes. */
  ScenarioRing(long seed, ScenarioTrace trace) {
    this.trace = trace;
    simulation = new Simulation(seed, message -> codec.decodeSent(codec.encode(message)));
  }

  Simulation simulation() {
    return simulation;
  }

  ArcHistory arcs() {
    return arcs;
  }

  /** The arc that a key lies on. */
  ArcStatus arc(String key) {
    return arcs.find(key)
        .orElseThrow(() -> new IllegalStateException("no node leads the arc of " + key));
  }

  // ---- the nodes

  /** A node that was started before. */
  ScenarioNode node(String name) {
    ScenarioNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException("there is no node " + name + ", but " + nodes.keySet());
    }
    return node;
  }

  /** Starts a node for the first time. */
  ScenarioNode add(String name) {
    if (nodes.containsKey(name)) {
      throw new IllegalArgumentException(name + " is there already");
    }
    ScenarioNode node =
        new ScenarioNode(
            name, simulation, codec, world -> new TracedWorld(name, world), this::observe);
    List<Endpoint> seeds = seeds();
    nodes.put(name, node);
    node.start(seeds);
    return node;
  }

  /** Starts a node again. */
  void restart(String name) {
    node(name).start(seeds());
  }

  private List<Endpoint> seeds() {
    return nodes.values().stream()
        .filter(ScenarioNode::isActive)
        .limit(SEEDS)
        .map(node -> node.self().endpoint())
        .toList();
  }

  private void observe(ScenarioNode node) {
    node.stack().checkInvariants();
    arcs.observe(node.self().id(), node.stack().records().arcs());
  }

  // ---- the network

  /** Joins all links again. */
  void heal() {
    simulation.network().heal();
  }

  /** Cuts the links between several sides. */
  void partition(List<List<String>> sides) {
    for (int i = 0; i < sides.size(); i++) {
      for (int j = 0; j < i; j++) {
        simulation.network().partition(ids(sides.get(i)), ids(sides.get(j)));
      }
    }
  }

  private List<Id> ids(List<String> names) {
    return names.stream().map(name -> node(name).self().id()).toList();
  }

  // ---- the trace

  /** Shows these messages from now on, and no others. */
  void trace(List<String> kinds) {
    filter = new MessageFilter(codec, kinds);
  }

  /**
   * Shows from now on how the arcs of these keys change, and of the messages about arcs only those
   * about these.
   */
  void focus(List<String> keys) {
    focus = List.copyOf(keys);
    keys.stream().map(this::arc).distinct().map(ArcHistory::describe).forEach(trace::note);
  }

  private void changed(ArcStatus arc) {
    changedAt = simulation.now();
    if (isInFocus(arc.number())) {
      trace.note(ArcHistory.describe(arc));
    }
  }

  private boolean isInFocus(long arc) {
    return focus.stream()
        .flatMap(key -> arcs.find(key).stream())
        .anyMatch(each -> each.number() == arc);
  }

  private void sent(String from, Endpoint to, Message message) {
    if (focus.isEmpty() || MessageFilter.arc(message).stream().allMatch(this::isInFocus)) {
      filter
          .describe(message)
          .ifPresent(text -> trace.sent(from, to.host() + (arrives(from, to) ? "" : LOST), text));
    }
  }

  private boolean arrives(String from, Endpoint to) {
    ScenarioNode receiver = node(to.host());
    return receiver.isUp()
        && simulation.network().passes(node(from).self().id(), receiver.self().id());
  }

  // ---- how it is

  /** Whether the nodes that are up are one ring, and each of them knows all others. */
  boolean isWhole() {
    List<ScenarioNode> up = up();
    return up.stream().allMatch(ScenarioNode::isActive)
        && views().equals(List.of(NodeNames.of(up.stream().map(ScenarioNode::self).toList())));
  }

  /** When an arc has got another leader, other members or other bounds last. */
  long changedAt() {
    return changedAt;
  }

  /** The nodes of the ring as each node sees it; equal views once. */
  List<String> views() {
    return up().stream().map(node -> view(node.stack().ring())).distinct().toList();
  }

  private static String view(RingView ring) {
    List<Peer> nodes = new ArrayList<>(ring.leafSet().peers());
    nodes.add(ring.self());
    return NodeNames.of(nodes);
  }

  /** The replicas of a key's arc as the nodes that keep them see it, a line each. */
  List<String> describeReplicas(String key) {
    long number = arc(key).number();
    return up().stream()
        .flatMap(node ->
            node.stack().records().arcs().stream()
                .filter(arc -> arc.number() == number)
                .map(replica -> ArcHistory.describe(node.self(), replica)))
        .toList();
  }

  private List<ScenarioNode> up() {
    return nodes.values().stream().filter(ScenarioNode::isUp).toList();
  }

  /** The world of a node, in which what it sends is seen. */
  private final class TracedWorld extends ForwardingWorld {
    private final String name;

    TracedWorld(String name, World world) {
      super(world);
      this.name = name;
    }

    @Override
    public boolean send(Peer to, Message message) {
      sent(name, to.endpoint(), message);
      return super.send(to, message);
    }

    @Override
    public void contact(Endpoint to, Message message) {
      sent(name, to, message);
      super.contact(to, message);
    }
  }
}
