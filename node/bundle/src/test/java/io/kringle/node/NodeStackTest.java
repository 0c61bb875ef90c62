package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.AnycastOptions;
import io.kringle.MemberList;
import io.kringle.NodeInfo;
import io.kringle.PublishResult;
import io.kringle.Update;
import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.config.StackConfig;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.storage.memory.MemoryStorage;
import io.kringle.store.protocol.KeyValues;
import io.kringle.store.protocol.UpdateOptions;
import io.kringle.store.runtime.StoreLayer;
import io.kringle.testkit.SimulatedNode;
import io.kringle.testkit.Simulation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Whole nodes on the simulator: every layer, the real codec, virtual time. */
class NodeStackTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Id RING = Id.ofKey("ring");

  private final Codec wire = new KryoCodec(Schemas.all());
  private final Simulation simulation =
      new Simulation(42, message -> wire.decodeSent(wire.encode(message)));
  private final List<Node> nodes = new ArrayList<>();

  /** One node with what outlives it. */
  private final class Node {
    private final Peer peer;
    private final RememberedPeers remembered = new RememberedPeers();
    private final MemoryStorage storage = new MemoryStorage(this::inALaterStep, 1L << 40);
    private World present;
    private NodeStack stack;
    private boolean active;
    private int counts;

    Node(int number) {
      peer = new Peer(Id.ofKey("node " + number), new Endpoint("node" + number, 7400), number);
    }

    private void inALaterStep(Runnable task) {
      present.after(Duration.ZERO, task);
    }

    SimulatedNode start() {
      return simulation.start(
          peer,
          world -> {
            present = world;
            stack = assemble(world);
            return stack;
          });
    }

    private NodeStack assemble(World world) {
      return new NodeStack(
          world, new KryoCodec(Schemas.all()), peer, StackConfig.DEFAULT, observed(), remembered);
    }

    private ArcStorage observed() {
      InvocationHandler counting =
          (proxy, method, arguments) -> {
            counts += method.getName().equals("count") ? 1 : 0;
            return method.invoke(storage, arguments);
          };
      return (ArcStorage)
          Proxy.newProxyInstance(
              ArcStorage.class.getClassLoader(), new Class<?>[] {ArcStorage.class}, counting);
    }

    void entered(Result<Id> result) {
      active = result.isOk();
    }
  }

  private void ring(int size) {
    for (int number = 0; number < size; number++) {
      Node node = new Node(number);
      nodes.add(node);
      node.start();
      if (number == 0) {
        node.stack.lifecycle().create(RING, List.of(), node::entered);
      } else {
        node.stack.lifecycle().join(List.of(nodes.get(0).peer.endpoint()), node::entered);
      }
      until(() -> node.active);
    }
    simulation.run(Duration.ofSeconds(30));
    check();
  }

  private void until(java.util.function.BooleanSupplier condition) {
    assertThat(simulation.runUntil(condition, LIMIT)).as("seed " + simulation.seed()).isTrue();
  }

  private void check() {
    nodes.forEach(node -> node.stack.checkInvariants());
  }

  private <T> T await(Consumer<Consumer<Result<T>>> operation) {
    List<Result<T>> answers = new ArrayList<>();
    operation.accept(answers::add);
    until(() -> !answers.isEmpty());
    assertThat(answers).hasSize(1);
    check();
    assertThat(answers.get(0).isOk()).as(answers.toString()).isTrue();
    return ((Result.Ok<T>) answers.get(0)).value();
  }

  private KeyValues.Entry get(int node, String key) {
    return await(done -> nodes.get(node).stack.layer(StoreLayer.class).store().get(key, done));
  }

  private WriteOutcome put(int node, String key, String value) {
    return await(done ->
        nodes
            .get(node)
            .stack
            .layer(StoreLayer.class)
            .store()
            .put(key, Bytes.utf8(value), WriteCondition.NONE, done));
  }

  @Test
  void fiveNodesShareOneStore() {
    ring(5);

    for (int i = 0; i < 20; i++) {
      assertThat(put(i % 5, "key" + i, "value" + i)).isEqualTo(new WriteOutcome.Written(1, true));
    }
    for (int i = 0; i < 20; i++) {
      assertThat(get((i + 2) % 5, "key" + i).value()).contains(Bytes.utf8("value" + i));
    }
    assertThat(nodes).allMatch(node -> !node.stack.records().arcs().isEmpty());
  }

  @Test
  void probesAndMetricsDoNotCountRecords() {
    ring(3);
    put(0, "key", "value");
    simulation.run(Duration.ofSeconds(2));
    Node node = nodes.get(0);
    node.counts = 0;

    node.stack.health();
    node.stack.metrics();

    assertThat(node.counts).isZero();
    assertThat(node.stack.records().countedArcs()).anyMatch(arc -> arc.records() > 0);
    assertThat(node.counts).isPositive();
  }

  @Test
  void concurrentUpdatesFromAllNodesAreNotLost() {
    ring(5);
    List<Result<KeyValues.Updated>> answers = new ArrayList<>();
    for (Node node : nodes) {
      for (int i = 0; i < 5; i++) {
        node.stack
            .layer(StoreLayer.class)
            .store()
            .update("counter", this::increment, UpdateOptions.DEFAULT, answers::add);
      }
    }
    until(() -> answers.size() == 25);

    assertThat(answers).allMatch(Result::isOk);
    assertThat(get(0, "counter").version()).isEqualTo(25);
    assertThat(get(3, "counter").value()).contains(Bytes.utf8("25"));
  }

  private Update<Bytes> increment(KeyValues.Entry entry) {
    int count = entry.value().map(Bytes::toUtf8).map(Integer::parseInt).orElse(0);
    return Update.set(Bytes.utf8(String.valueOf(count + 1)));
  }

  @Test
  void aPublishReachesTheSubscribersOfEveryNodeOnce() {
    ring(5);
    Map<Id, List<String>> heard = new HashMap<>();
    for (Node node : nodes) {
      heard.put(node.peer.id(), new ArrayList<>());
      this.<TopicOperations.Subscription>await(done ->
          node.stack
              .layer(TopicsLayer.class)
              .topics()
              .subscribe(
                  "news", event -> heard.get(node.peer.id()).add(event.payload().toUtf8()), done));
    }

    this.<PublishResult>await(done ->
        nodes
            .get(3)
            .stack
            .layer(TopicsLayer.class)
            .topics()
            .publish("news", Bytes.utf8("hello"), done));
    simulation.run(Duration.ofSeconds(5));

    assertThat(heard.values()).allMatch(messages -> messages.equals(List.of("hello")));
  }

  @Test
  void anycastReturnsReplyOfAcceptingSubscriber() {
    ring(5);
    for (Node node : nodes) {
      this.<TopicOperations.Subscription>await(done ->
          node.stack
              .layer(TopicsLayer.class)
              .topics()
              .subscribe("work", new Taker(node == nodes.get(2)), done));
    }

    Bytes reply =
        await(done ->
            nodes
                .get(4)
                .stack
                .layer(TopicsLayer.class)
                .topics()
                .anycast("work", Bytes.utf8("job"), AnycastOptions.DEFAULT, done));

    assertThat(new String(reply.array(), StandardCharsets.UTF_8)).isEqualTo("done: job");
  }

  /** Accepts anycasts, or refuses them. */
  private record Taker(boolean willing) implements TopicOperations.Subscriber {
    @Override
    public void received(TopicOperations.Event event) {}

    @Override
    public void offered(
        TopicOperations.Event event, Duration timeout, Consumer<Result<Bytes>> decide) {
      decide.accept(
          willing
              ? Result.ok(Bytes.utf8("done: " + event.payload().toUtf8()))
              : Result.failed(io.kringle.common.Failure.Kind.REFUSED, "not me"));
    }
  }

  @Test
  void ringWalkVisitsEveryNode() {
    ring(5);
    List<MemberList> walks = new ArrayList<>();

    NodeStack stack = nodes.get(1).stack;
    MembersLayer.of(stack)
        .list(NodeMessage.DescribeNode.ALL, Duration.ofSeconds(10), walk -> walk.map(walks::add));
    until(() -> !walks.isEmpty());

    assertThat(walks.get(0).partial()).isFalse();
    assertThat(new TreeSet<>(walks.get(0).reports().stream().map(NodeInfo::id).toList()))
        .isEqualTo(new TreeSet<>(nodes.stream().map(node -> node.peer.id().toString()).toList()));
  }

  @Test
  void dataSurvivesCrashOfOneNode() {
    ring(5);
    put(0, "key", "value");

    simulation.kill(nodes.remove(4).peer.id());

    assertThat(get(1, "key").value()).contains(Bytes.utf8("value"));
    assertThat(put(2, "key", "again")).isEqualTo(new WriteOutcome.Written(2, false));
  }

  @Test
  void aRingThatStoppedAltogetherComesBackWithItsData() {
    ring(5);
    for (int i = 0; i < 10; i++) {
      put(i % 5, "key" + i, "value" + i);
    }
    nodes.forEach(node -> simulation.kill(node.peer.id()));
    simulation.run(Duration.ofMinutes(1));

    for (Node node : nodes) {
      node.active = false;
      node.start();
      node.stack.lifecycle().resume(RING, List.of(), node::entered);
    }
    until(() -> nodes.stream().allMatch(node -> node.active));
    simulation.run(Duration.ofMinutes(1));

    for (int i = 0; i < 10; i++) {
      assertThat(get((i + 1) % 5, "key" + i).value()).contains(Bytes.utf8("value" + i));
    }
  }

  @Test
  void aNodeThatLeavesInOrderHandsItsRecordsOver() {
    ring(4);
    for (int i = 0; i < 10; i++) {
      put(0, "key" + i, "value" + i);
    }
    List<String> left = new ArrayList<>();
    Node leaver = nodes.remove(3);

    leaver.stack.lifecycle().stop(() -> left.add("left"));
    until(() -> !left.isEmpty());
    simulation.kill(leaver.peer.id());

    for (int i = 0; i < 10; i++) {
      assertThat(get(1, "key" + i).value()).contains(Bytes.utf8("value" + i));
    }
  }
}
