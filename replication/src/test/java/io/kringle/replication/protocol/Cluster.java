package io.kringle.replication.protocol;

import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.replication.Recovery;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.messages.ReplicationMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import io.kringle.routing.AskOptions;
import io.kringle.testkit.CheckedWorld;
import io.kringle.testkit.Latencies;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Nodes with disks, under a ring that is told by the test who lives, and checks after each step of
 * each node.
 */
public final class Cluster {
  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  public final Simulation simulation;
  final RandomGenerator random;
  final ReplicationConfig config;
  final Map<Id, Node> nodes = new TreeMap<>();
  private final List<Node> byNumber = new ArrayList<>();
  private final ClusterInspector inspector = new ClusterInspector(this);
  private final KryoCodec codec = codec();
  private final RaftSafety safety = new RaftSafety(codec);
  private final Set<Id> left = new LinkedHashSet<>();
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingInt(Task::order));
  private int done;
  private Set<Id> cutOff = new LinkedHashSet<>();

  /** Messages that are lost on the way. */
  public Predicate<Message> lost = message -> false;

  /** Sees the protocol of each node in each of its lives, before it starts. */
  public Consumer<Replication> assembled = replication -> {};

  /** Sees every message that is sent. */
  public Consumer<Message> tap = message -> {};

  public Cluster(long seed) {
    this(seed, ReplicationConfig.DEFAULT);
  }

  public Cluster(long seed, ReplicationConfig config) {
    this(config, seed, wire -> new Simulation(seed, wire));
  }

  /** The same with nodes that are as far from each other. */
  public Cluster(long seed, ReplicationConfig config, Latencies latencies) {
    this(config, seed, wire -> new Simulation(seed, latencies, wire));
  }

  private Cluster(
      ReplicationConfig config,
      long seed,
      Function<UnaryOperator<Message>, Simulation> simulation) {
    this.config = config;
    this.random = new SplittableRandom(seed);

    this.simulation =
        simulation.apply(message -> {
          tap.accept(message);
          return codec.decode(codec.encode(message));
        });
  }

  public static KryoCodec codec() {
    Schema schema = new Schema().add(1, Peer.class).add(2, Endpoint.class);
    ReplicationWireNumbers.register(schema);
    schema.add(1_000, FakeRouting.Request.class).add(1_001, FakeRouting.Reply.class);
    ServiceMessages.register(schema);
    return new KryoCodec(schema);
  }

  /** One node, over all of its lives. */
  public final class Node {
    public final int number;
    public Peer peer;
    public Disk disk = new Disk();
    boolean up;

    /** How long it is reached by others already, before it recovers what its storage holds. */
    Duration recoversAfter = Duration.ZERO;

    /** How long it speaks to its groups already, before the ring knows that it has started. */
    Duration joinsAfter = Duration.ZERO;

    /** Its settings, from the next start on. */
    ReplicationConfig settings = config;

    public FakeRing ring;
    public Replication replication;
    public FakeRouting routing;
    public World world;
    private final Map<Long, Long> checked = new HashMap<>();

    public Node(int number) {
      this.number = number;
      this.peer =
          new Peer(Id.ofKey("node " + number), new Endpoint("10.0.0.1", 1_000 + number), number);
    }

    public void start(boolean first) {
      up = true;
      left.remove(peer.id());
      ring = new FakeRing(peer);
      simulation.start(peer, this::assemble);
      if (first) {
        replication.bootstrap();
      }
      if (joinsAfter.isZero()) {
        ringChanges();
      } else {
        world.after(joinsAfter, Cluster.this::ringChanges);
      }
    }

    private Inbound assemble(World bare) {
      world = new CheckedWorld(bare, this::check);
      routing = new FakeRouting(world, codec, ring, key -> closest(this, key));

      replication = new Replication(world, codec, ring, routing, settings, disk.open(world));

      assembled.accept(replication);
      if (recoversAfter.isZero()) {
        replication.start();
      } else {
        world.after(recoversAfter, replication::start);
      }
      return new Inbound() {
        @Override
        public void received(Peer from, Message message) {
          if (lost.test(message)) {
            return;
          }
          if (message instanceof ReplicationMessage ours) {
            replication.received(from, ours);
          } else {
            routing.received(from, message);
          }
          check();
        }

        @Override
        public void unreachable(Peer other, String reason) {
          routing.unreachable(other);
          replication.unreachable(other);
          check();
        }

        @Override
        public void contactFailed(Endpoint endpoint, String reason) {}
      };
    }

    public ServiceHost serviceHost() {
      return new ServiceHost(world, codec, ring, replication.collections(), ClientIdentities.OPEN);
    }

    /** The node's replicas. */
    public List<RaftGroup> groups() {
      return List.copyOf(replication.groups.all());
    }

    private void check() {
      replication.checkInvariants();
      groups().forEach(group -> safety.check(peer, group, checked));
    }

    public void kill() {
      up = false;
      simulation.kill(peer.id());
      disk.crash(random);
      ringChanges();
    }

    public void restart() {
      start(false);
    }

    /** Whether it has ever found that its disk has lost writes. */
    boolean hasNoticedLoss() {
      return replication.sequenceOffset() > 0;
    }

    /** Comes back with an empty disk: the same id, another incarnation. */
    void restartWithEmptyDisk() {
      disk = new Disk();
      peer = new Peer(peer.id(), peer.endpoint(), peer.incarnation() + 1_000);
      start(false);
    }

    public void leave() {
      replication.handover().handOver(this::takeLeave);
    }

    /** Stops in order, to come back. */
    public void stopGracefully() {
      replication.handover().prepareRestart(this::takeLeave);
    }

    /** The ring does not take a node for dead that has taken leave of it. */
    private void takeLeave() {
      left.add(peer.id());
      world.after(Duration.ofMillis(1), this::kill);
    }

    public Answer<WriteOutcome> write(Write write, Duration timeout) {
      Answer<WriteOutcome> answer = new Answer<>();
      world.after(Duration.ZERO, () -> replication.records().write(write, timeout, answer));
      return answer;
    }

    public Answer<Versioned> read(String key, Duration timeout) {
      Answer<Versioned> answer = new Answer<>();
      world.after(Duration.ZERO, () -> replication.records().read(key, timeout, answer));
      return answer;
    }

    /** Writes, and lets time pass until it is answered. */
    public Result<WriteOutcome> put(String key, String value) {
      return put(key, WriteCondition.NONE, value);
    }

    public Result<WriteOutcome> put(String key, WriteCondition condition, String value) {
      return wait(write(new Write(key, condition, Optional.of(Bytes.utf8(value))), TIMEOUT));
    }

    public Result<WriteOutcome> delete(String key) {
      return wait(write(new Write(key, WriteCondition.NONE, Optional.empty()), TIMEOUT));
    }

    public Result<Versioned> get(String key) {
      return wait(read(key, TIMEOUT));
    }

    public Result<Versioned> getStale(String key) {
      Answer<Versioned> answer = new Answer<>();
      world.after(Duration.ZERO, () -> replication.records().readStale(key, TIMEOUT, answer));
      return wait(answer);
    }

    /** Sends a request to the present leader of an id, and returns its reply. */
    public Message askLeader(Id id, Message request) {
      Peer leader =
          leaders().stream()
              .filter(group -> group.replica.range().contains(id))
              .findFirst()
              .orElseThrow()
              .replica
              .node
              .self();
      return this.<Message>call(
              done -> routing.ask(leader, request, new AskOptions(TIMEOUT, TIMEOUT), done))
          .fold(
              reply -> reply,
              failure -> {
                throw new AssertionError(failure);
              });
    }

    public Result<Recovery> recover(long arc, RecoveryConsent consent) {
      Answer<Recovery> answer = new Answer<>();
      world.after(Duration.ZERO, () -> replication.recover(arc, consent, answer));
      return wait(answer);
    }

    /** Calls, and lets time pass until it is answered. */
    public <T> Result<T> call(Consumer<Answer<T>> operation) {
      Answer<T> answer = new Answer<>();
      world.after(Duration.ZERO, () -> operation.accept(answer));
      return wait(answer);
    }

    public void later(Duration delay, Runnable task) {
      world.after(delay, task);
    }

    private <T> Result<T> wait(Answer<T> answer) {
      simulation.runUntil(answer::isReachable, Duration.ofSeconds(30));
      return answer.get();
    }
  }

  /** One answer, at most. */
  public static final class Answer<T> implements Consumer<Result<T>> {
    private Optional<Result<T>> result = Optional.empty();

    @Override
    public void accept(Result<T> answer) {
      if (result.isPresent()) {
        throw new IllegalStateException("answered twice");
      }
      result = Optional.of(answer);
    }

    public boolean isReachable() {
      return result.isPresent();
    }

    public Result<T> get() {
      return result.orElseThrow();
    }
  }

  public Node add() {
    Node node = new Node(byNumber.size());
    byNumber.add(node);
    nodes.put(node.peer.id(), node);
    node.start(byNumber.size() == 1);
    return node;
  }

  public void grow(int count) {
    while (byNumber.size() < count) {
      add();
    }
  }

  public Node node(int number) {
    return byNumber.get(number);
  }

  public Node node(Peer peer) {
    return byNumber.stream()
        .filter(node -> Configuration.same(node.peer, peer))
        .findFirst()
        .orElseThrow();
  }

  /** A majority has lost what it had decided: it may decide otherwise. */
  public void forgetDecisions() {
    safety.forget();
  }

  public List<Node> all() {
    return List.copyOf(byNumber);
  }

  public List<Node> live() {
    return byNumber.stream().filter(node -> node.up).toList();
  }

  /** Cuts these nodes off from all others. */
  public void partition(Collection<Node> some) {
    cutOff = new LinkedHashSet<>();
    some.forEach(node -> cutOff.add(node.peer.id()));
    List<Id> others = nodes.keySet().stream().filter(id -> !cutOff.contains(id)).toList();
    simulation.network().partition(cutOff, others);
    ringChanges();
  }

  public void heal() {
    cutOff = new LinkedHashSet<>();
    simulation.network().heal();
    ringChanges();
  }

  /**
   * Each node sees what it can reach, a while later; those who are cut off take longer to notice.
   */
  private void ringChanges() {
    for (Node node : live()) {
      FakeRing ring = node.ring;
      int slowest = cutOff.contains(node.peer.id()) ? 4_000 : 500;
      node.world.after(
          Duration.ofMillis(20 + random.nextInt(slowest)), () -> ring.see(visible(node), left));
    }
  }

  private List<Peer> visible(Node from) {
    boolean side = cutOff.contains(from.peer.id());
    return live().stream()
        .map(node -> node.peer)
        .filter(peer -> cutOff.contains(peer.id()) == side)
        .toList();
  }

  private Peer closest(Node from, Id key) {
    Peer best = from.peer;
    for (Peer peer : visible(from)) {
      best = key.isCloserTo(peer.id(), best.id()) ? peer : best;
    }
    return best;
  }

  List<Node> down() {
    return byNumber.stream().filter(node -> !node.up).toList();
  }

  public int size() {
    return byNumber.size();
  }

  public void restartAll() {
    down().forEach(Node::restart);
  }

  /** Runs a task of the test's own at some time, whoever lives then. */
  public void schedule(Duration delay, Runnable task) {
    tasks.add(new Task(simulation.now() + delay.toNanos(), tasks.size() + done, task));
  }

  private void runTasks() {
    while (!tasks.isEmpty() && tasks.peek().at() <= simulation.now()) {
      done++;
      tasks.remove().what().run();
    }
  }

  private record Task(long at, int order, Runnable what) {}

  public boolean run(BooleanSupplier until, Duration limit) {
    return simulation.runUntil(until, limit);
  }

  public void run(Duration duration) {
    long end = simulation.now() + duration.toNanos();
    while (simulation.now() < end) {
      long next = tasks.isEmpty() ? end : Math.min(end, tasks.peek().at());
      simulation.run(Duration.ofNanos(Math.max(1, next - simulation.now())));
      runTasks();
    }
  }

  /** Runs until the ring is settled; looks every 50 ms. */
  public boolean settles(Duration limit) {
    long end = simulation.now() + limit.toNanos();
    while (!isSettled()) {
      if (simulation.now() > end) {
        return false;
      }
      run(Duration.ofMillis(50));
    }
    return true;
  }

  public List<RaftGroup> leaders() {
    return inspector.leaders();
  }

  public boolean coversCircleOnce() {
    return inspector.coversCircleOnce();
  }

  boolean isSettled() {
    return inspector.isSettled();
  }

  public boolean replicasAgree() {
    return inspector.replicasAgree();
  }

  public String describe() {
    return inspector.describe();
  }
}
