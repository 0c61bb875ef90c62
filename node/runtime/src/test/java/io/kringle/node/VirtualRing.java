package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.WriteCondition;
import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import io.kringle.node.spi.json.PayloadTypes;
import io.kringle.replication.Versioned;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Codec;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.placement.EvenIds;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs nodes with the Java API in virtual time. {@code SimulatedRing} lies above this module. */
public final class VirtualRing {
  /** The virtual time in which every operation ends. */
  public static final Duration LIMIT = Duration.ofMinutes(5);

  private final Codec codec = new KryoCodec(Schemas.all());

  private final Simulation simulation =
      new Simulation(1, message -> codec.decodeSent(codec.encode(message)));
  private final List<Kringle> nodes = new ArrayList<>();
  private final List<VirtualProcess> processes = new ArrayList<>();
  private final NodeConfig config;

  /** Starts evenly spaced members with the default settings. */
  public VirtualRing(int members) {
    this(members, Map.of());
  }

  /** Starts evenly spaced members, and lets their arcs settle. */
  public VirtualRing(int members, Map<String, ?> settings) {
    config = NodeConfig.load(Optional.empty(), settings);
    for (int i = 0; i < members; i++) {
      Id id = EvenIds.founder(i, members, Id.ofKey("node" + i));
      start(config, new Peer(id, new Endpoint("10.0.0." + (i + 1), 7400), 1));
    }
    run(30);
  }

  /** Starts a further member, which gets the next index. */
  public Kringle add() {
    int index = nodes.size();
    return start(
        config, new Peer(Id.ofKey("node" + index), new Endpoint("10.0.0." + (index + 1), 7400), 1));
  }

  /** Starts a client, which gets the next index. */
  public Kringle addClient() {
    Id id = Id.ofKey("client" + nodes.size());
    return start(config.asClient(), new Peer(id, Endpoint.ofClient(id), 1));
  }

  private Kringle start(NodeConfig settings, Peer peer) {
    List<Endpoint> seeds =
        nodes.stream().limit(1).map(node -> Endpoint.parse(node.endpoint())).toList();
    VirtualProcess process = new VirtualProcess(simulation, codec, settings, peer, seeds);
    Kringle node = get(new LiveNode(settings, process, PayloadTypes.DEFAULT).begin(any -> {}));
    processes.add(process);
    nodes.add(node);
    return node;
  }

  public Kringle node(int index) {
    return nodes.get(index);
  }

  public NodeStack stack(int index) {
    return processes.get(index).stack();
  }

  public Id id(int index) {
    return Id.ofHex(node(index).id());
  }

  public Simulation simulation() {
    return simulation;
  }

  /** Kills nodes, with their records. */
  public void crash(int... indexes) {
    Arrays.stream(indexes).forEach(index -> simulation.kill(id(index)));
  }

  public void run(int seconds) {
    simulation.run(Duration.ofSeconds(seconds));
  }

  /** Runs until a stage has completed, and returns its value. */
  public <T> T get(CompletionStage<T> stage) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    stage
        .thenAccept(outcome::complete)
        .exceptionally(thrown -> {
          outcome.completeExceptionally(thrown);
          return null;
        });
    assertThat(simulation.runUntil(outcome::isDone, LIMIT)).as("the stage completes").isTrue();
    return outcome.join();
  }

  /** Runs until a stage has failed, and returns its exception. */
  public KringleException failure(CompletionStage<?> stage) {
    Throwable thrown = get(stage.handle((value, failure) -> failure));
    assertThat(thrown).as("the failure of the stage").isNotNull();
    return (KringleException) ApiFailures.cause(thrown);
  }

  /** Writes a record through the first node. */
  public void put(String key, String value) {
    write(key, Optional.of(Bytes.utf8(value)));
  }

  /** Deletes a record through the first node. */
  public void delete(String key) {
    write(key, Optional.empty());
  }

  private void write(String key, Optional<Bytes> value) {
    CompletableFuture<Result<WriteOutcome>> done = new CompletableFuture<>();
    stack(0)
        .records()
        .write(new Write(key, WriteCondition.NONE, value), Duration.ofSeconds(30), done::complete);
    assertThat(get(done)).isInstanceOf(Result.Ok.class);
  }

  /** Reads a record through the first node. */
  public Optional<String> read(String key) {
    CompletableFuture<Result<Versioned>> done = new CompletableFuture<>();
    stack(0).records().read(key, Duration.ofSeconds(30), done::complete);
    return ((Result.Ok<Versioned>) get(done)).value().value().map(Bytes::toUtf8);
  }
}
