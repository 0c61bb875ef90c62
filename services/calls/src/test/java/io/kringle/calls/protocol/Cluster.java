package io.kringle.calls.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.calls.messages.CallWireNumbers;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Result;
import io.kringle.fixtures.FakeCollections;
import io.kringle.fixtures.LoneNode;
import io.kringle.replication.protocol.ReplicationWireNumbers;
import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Simulated nodes that deduplicate requests, on fake item collections. */
final class Cluster {
  private final KryoCodec codec = codec();

  private final Simulation simulation;
  final FakeCollections.Shared collections;
  final List<Node> nodes = new ArrayList<>();

  Cluster(long seed, int size) {
    simulation = new Simulation(seed, message -> message);
    collections = new FakeCollections.Shared(seed);
    for (int i = 0; i < size; i++) {
      nodes.add(new Node(i));
    }
    nodes.forEach(Node::start);
  }

  private static KryoCodec codec() {
    Schema schema = new Schema();
    CallWireNumbers.register(schema);
    schema.add(1, Peer.class).add(2, Endpoint.class);
    ReplicationWireNumbers.register(schema);
    return new KryoCodec(schema);
  }

  /** One node, across its restarts. */
  final class Node {
    private final Peer peer;
    private FakeCollections mine;
    IdempotencyStore replies;
    World world;
    boolean isUp;

    Node(int number) {
      peer = new Peer(Id.ofKey("node " + number), new Endpoint("10.0.0.1", 1 + number), number);
    }

    void start() {
      LoneNode alone = new LoneNode(peer);
      simulation.start(
          peer,
          started -> {
            world = started;
            mine = new FakeCollections(world, codec, collections);
            replies =
                new IdempotencyStore(
                    new ServiceHost(world, codec, alone, mine, ClientIdentities.OPEN));
            return alone;
          });
      collections.started(mine);
      isUp = true;
    }

    void kill() {
      isUp = false;
      simulation.kill(peer.id());
      collections.killed(mine);
    }

    <T> Answer<T> call(Consumer<Consumer<Result<T>>> operation) {
      Answer<T> answer = new Answer<>();
      world.after(Duration.ZERO, () -> operation.accept(answer));
      return answer;
    }
  }

  /** The result of an operation, which must complete at most once. */
  static final class Answer<T> implements Consumer<Result<T>> {
    private Optional<Result<T>> result = Optional.empty();

    @Override
    public void accept(Result<T> answer) {
      assertThat(result).as("an earlier answer").isEmpty();
      result = Optional.of(answer);
    }

    Result<T> result() {
      return result.orElseThrow();
    }

    T value() {
      return ifOk().orElseThrow(() -> new AssertionError(result));
    }

    Optional<T> ifOk() {
      return result.flatMap(each -> each.fold(Optional::of, failure -> Optional.empty()));
    }
  }

  <T> T await(Answer<T> answer) {
    simulation.runUntil(() -> answer.result.isPresent(), Duration.ofSeconds(30));
    return answer.value();
  }

  void run(Duration duration) {
    simulation.run(duration);
  }

  List<Node> live() {
    return nodes.stream().filter(node -> node.isUp).toList();
  }
}
