package io.kringle.bench;

import com.sun.management.ThreadMXBean;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.NodeStack;
import io.kringle.node.Schemas;
import io.kringle.node.config.StackConfig;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.Write;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.SimulatedDisk;
import io.kringle.store.protocol.TransactionBody;
import io.kringle.store.protocol.UpdateOptions;
import io.kringle.store.runtime.StoreLayer;
import io.kringle.testkit.Simulation;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Counts the network messages, their bytes and the allocated bytes that one operation costs on all
 * nodes, independently of the machine. Three nodes with three copies of each record run in the
 * simulator, which costs the same from run to run.
 */
public final class CostBenchmark {
  private static final int NODES = 3;
  private static final int KEYS = 1_000;
  private static final int WARM_UP = 2_000;
  private static final int OPERATIONS = 10_000;
  private static final int IN_FLIGHT = 16;
  private static final Duration SETTLING = Duration.ofMinutes(1);

  private static final Duration LIMIT = Duration.ofHours(1);
  private static final Bytes VALUE = Bytes.utf8("v".repeat(100));
  private static final String TOPIC = "topic";

  private final KryoCodec codec = new KryoCodec(Schemas.all());
  private final Simulation simulation = new Simulation(1, this::throughBytes);
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Node> nodes = new ArrayList<>();
  private final UnaryOperator<ArcStorage> storages;
  private long messages;
  private long bytes;

  private record Node(World world, NodeStack stack) {}

  interface Operation {
    void begin(NodeStack node, Consumer<Result<?>> done);
  }

  /** {@code storages} may wrap the storage of each node. */
  CostBenchmark(UnaryOperator<ArcStorage> storages) {
    this.storages = storages;
    for (int i = 0; i < NODES; i++) {
      // Evenly spaced, so that each node leads a third of the keys.
      Id id = Id.ofHex(String.format("%02x%038x", 256 / NODES * i, 0));
      Peer self = new Peer(id, new Endpoint("node-" + i, 7400), 1);
      simulation.start(self, world -> start(world, self));
    }
    simulation.run(SETTLING);
    for (Node node : nodes) {
      node.world()
          .after(
              Duration.ZERO,
              () ->
                  TopicsLayer.topics(node.stack())
                      .subscribe(TOPIC, message -> {}, subscribed -> {}));
    }
    simulation.run(SETTLING);
  }

  private NodeStack start(World world, Peer self) {
    NodeStack stack =
        new NodeStack(
            world,
            codec,
            self,
            StackConfig.DEFAULT,
            storages.apply(new SimulatedDisk().open(world)),
            new RememberedPeers());
    if (nodes.isEmpty()) {
      stack.lifecycle().create(Id.ofKey("ring"), List.of(), done -> {});
    } else {
      stack.lifecycle().join(List.of(nodes.get(0).stack().ring().self().endpoint()), done -> {});
    }
    nodes.add(new Node(world, stack));
    return stack;
  }

  private Message throughBytes(Message message) {
    int length = codec.encodeToBuffer(message);
    messages++;
    bytes += length;
    return codec.decode(codec.buffer(), 0, length);
  }

  private String key() {
    return "key " + random.nextInt(KEYS);
  }

  void put(NodeStack node, Consumer<Result<?>> done) {
    StoreLayer.store(node).put(key(), VALUE, WriteCondition.NONE, done::accept);
  }

  private void get(NodeStack node, Consumer<Result<?>> done) {
    StoreLayer.store(node).get(key(), done::accept);
  }

  void update(NodeStack node, Consumer<Result<?>> done) {
    StoreLayer.store(node)
        .update(
            key(),
            (current, resolved) -> resolved.accept(Result.ok(Update.set(VALUE))),
            UpdateOptions.DEFAULT,
            done::accept);
  }

  /** Reads and writes one key. */
  void transact(NodeStack node, Consumer<Result<?>> done) {
    String key = key();
    List<Write> writes = List.of(new Write(key, WriteCondition.NONE, Optional.of(VALUE)));
    StoreLayer.store(node)
        .<Boolean>transact(
            (reader, decided) ->
                reader.read(
                    List.of(key),
                    read ->
                        decided.accept(
                            new TransactionBody.Decision<>(writes, read.map(found -> true)))),
            done::accept);
  }

  List<NodeStack> stacks() {
    return nodes.stream().map(Node::stack).toList();
  }

  /** Runs one operation alone, and lets some time pass for what follows its response. */
  void once(Operation operation, Duration rest) {
    new Run(operation, 1).toTheEnd();
    simulation.run(rest);
  }

  private void publish(NodeStack node, Consumer<Result<?>> done) {
    TopicsLayer.topics(node).publish(TOPIC, VALUE, done::accept);
  }

  private final class Run {
    private final Operation operation;
    private final int count;
    private int begun;
    private int ended;

    Run(Operation operation, int count) {
      this.operation = operation;
      this.count = count;
    }

    void toTheEnd() {
      for (int i = 0; i < IN_FLIGHT; i++) {
        next();
      }
      if (!simulation.runUntil(() -> ended == count, LIMIT)) {
        throw new IllegalStateException(
            ended + " of the benchmark's " + count + " operations completed before the time limit");
      }
    }

    private void next() {
      if (begun < count) {
        Node node = nodes.get(begun++ % NODES);
        node.world().after(Duration.ZERO, () -> operation.begin(node.stack(), this::end));
      }
    }

    private void end(Result<?> result) {
      if (!result.isOk()) {
        throw new IllegalStateException("an operation failed: " + result);
      }
      ended++;
      next();
    }
  }

  private void measure(String name, Operation operation) {
    new Run(operation, WARM_UP).toTheEnd();
    long messagesBefore = messages;
    long bytesBefore = bytes;
    long allocatedBefore = allocated();
    new Run(operation, OPERATIONS).toTheEnd();
    System.out.printf(
        Locale.ROOT,
        "%s messages=%.2f bytes=%d allocated=%d%n",
        name,
        (double) (messages - messagesBefore) / OPERATIONS,
        (bytes - bytesBefore) / OPERATIONS,
        (allocated() - allocatedBefore) / OPERATIONS);
  }

  private static long allocated() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  /** Runs it, and prints a line for each kind of operation. */
  public static void main(String[] arguments) {
    CostBenchmark benchmark = new CostBenchmark(UnaryOperator.identity());
    benchmark.measure("put", benchmark::put);
    benchmark.measure("get", benchmark::get);
    benchmark.measure("publish", benchmark::publish);
    benchmark.measure("update", benchmark::update);
    benchmark.measure("transaction", benchmark::transact);
  }
}
