package io.kringle.tasks.protocol;

import io.kringle.EnqueuedTask;
import io.kringle.TaskOptions;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.common.settings.SettingsReader;
import io.kringle.fixtures.FakeCollections;
import io.kringle.fixtures.LoneNode;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.protocol.ReplicationWireNumbers;
import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Endpoint;
import io.kringle.ring.ForwardingWorld;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import io.kringle.tasks.TaskPerformer;
import io.kringle.tasks.TasksConfig;
import io.kringle.tasks.messages.TaskWireNumbers;
import io.kringle.tasks.protocol.worker.QueueWorker;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Simulated nodes with task queues, over item collections that are taken for granted. */
final class Cluster {
  static final String QUEUE = "mail";
  final KryoCodec codec = codec();

  private final TasksConfig config;
  final Simulation simulation;

  /** The heap of the nodes that start from now on. */
  long heapBytes;

  final FakeCollections.Shared collections;
  final List<Node> nodes = new ArrayList<>();

  Cluster(long seed, int size) {
    this(seed, size, SettingsReader.defaults("tasks.", TasksConfig.class));
  }

  Cluster(long seed, int size, TasksConfig config) {
    this(seed, size, config, 512L << 20);
  }

  Cluster(long seed, int size, TasksConfig config, long heapBytes) {
    this.heapBytes = heapBytes;
    this.config = config;
    simulation = new Simulation(seed, message -> message);
    collections = new FakeCollections.Shared(seed);
    for (int i = 0; i < size; i++) {
      Node node = new Node(i);
      nodes.add(node);
      node.start();
    }
  }

  static KryoCodec codec() {
    Schema schema = new Schema();
    TaskWireNumbers.register(schema);
    schema.add(1, Peer.class).add(2, Endpoint.class).add(3, ClientProfile.class);
    ReplicationWireNumbers.register(schema);
    return new KryoCodec(schema);
  }

  /** One node, over all of its lives. */
  final class Node {
    final Peer peer;
    Tasks tasks;
    World world;
    boolean isUp;
    FakeCollections mine;

    Node(int number) {
      peer = new Peer(Id.ofKey("node " + number), new Endpoint("10.0.0.1", 1 + number), number);
    }

    void start() {
      simulation.start(
          peer,
          bare -> {
            world = bare;
            mine =
                new FakeCollections(
                    new ForwardingWorld(bare) {
                      @Override
                      public long maxHeapBytes() {
                        return heapBytes;
                      }
                    },
                    codec,
                    collections);
            tasks =
                new Tasks(
                    new ServiceHost(bare, codec, new LoneNode(peer), mine, ClientIdentities.OPEN),
                    config);
            return new LoneNode(peer);
          });
      collections.started(mine);
      isUp = true;
    }

    LeaderMemory memory() {
      return mine.memory();
    }

    void kill() {
      isUp = false;
      simulation.kill(peer.id());
      collections.killed(mine);
    }

    Answer<EnqueuedTask> enqueue(String body, TaskOptions options) {
      return call(done -> tasks.enqueue(QUEUE, Bytes.utf8(body), options, done));
    }

    <T> Answer<T> call(Consumer<Consumer<Result<T>>> what) {
      Answer<T> answer = new Answer<>();
      world.after(Duration.ZERO, () -> what.accept(answer));
      return answer;
    }

    QueueWorker work(int concurrency, TaskPerformer performer) {
      return tasks.work(QUEUE, concurrency, performer);
    }
  }

  /** One answer, at most. */
  static final class Answer<T> implements Consumer<Result<T>> {
    private Optional<Result<T>> result = Optional.empty();

    @Override
    public void accept(Result<T> answer) {
      if (result.isPresent()) {
        throw new IllegalStateException("answered twice");
      }
      result = Optional.of(answer);
    }

    boolean isThere() {
      return result.isPresent();
    }

    Result<T> result() {
      return result.orElseThrow();
    }

    T value() {
      return result
          .orElseThrow()
          .fold(
              value -> value,
              failure -> {
                throw new AssertionError(failure);
              });
    }

    Optional<T> ifOk() {
      return result.flatMap(each -> each.fold(Optional::of, failure -> Optional.empty()));
    }
  }

  <T> T await(Answer<T> answer) {
    run(answer::isThere, Duration.ofSeconds(30));
    return answer.value();
  }

  boolean run(BooleanSupplier until, Duration limit) {
    return simulation.runUntil(
        () -> {
          live().forEach(node -> node.tasks.checkInvariants());
          return until.getAsBoolean();
        },
        limit);
  }

  void run(Duration duration) {
    simulation.run(duration);
  }

  List<Node> live() {
    return nodes.stream().filter(node -> node.isUp).toList();
  }
}
