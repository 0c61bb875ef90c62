package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.NodeInfo;
import io.kringle.codec.GoAway;
import io.kringle.codec.KryoCodec;
import io.kringle.fixtures.Stranger;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.MalformedMessageException;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownMessage;
import io.kringle.testkit.Await;
import io.kringle.testkit.HostileBytes;
import io.kringle.testkit.TestSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A stranger sends messages of every type and of random content to one node of three, through a
 * real handshake. No step of any node throws, the ring goes on to serve others, and nothing that it
 * has acknowledged to them is lost.
 *
 * <p>{@code -Dfuzz.messages=1000000} sends as many; {@code -Dfuzz.seed=…} repeats a run's messages.
 */
@Tag("long")
class MessageFuzzTest {
  private static final long SEED = Long.getLong("fuzz.seed", System.nanoTime());
  private static final long MESSAGES = Long.getLong("fuzz.messages", TestSize.of(3_000, 20_000));
  private static final int BATCH = 400;
  private static final int STRANGERS = 2;
  private static final Endpoint NOWHERE = new Endpoint("127.0.0.1", 1);

  @TempDir Path temporary;
  private final List<Kringle> nodes = new ArrayList<>();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  @AfterEach
  void closeAll() {
    nodes.forEach(Kringle::close);
  }

  private void startThree() {
    for (int i = 0; i < 3; i++) {
      KringleBuilder builder = Kringle.builder().data(temporary.resolve("node-" + i));
      // A step that throws shall end the node, not be healed by a restart.
      builder.set("restarts", 0);
      nodes.add((i == 0 ? builder : builder.seeds(nodes.get(0).endpoint())).startAndWait());
    }
    Await.await().until(() -> nodes.stream().allMatch(node -> ringOf(node).size() == 3));
  }

  /** So that messages about topics, groups, services and entities find some. */
  private void useTopics() {
    for (Kringle node : nodes) {
      Await.join(node.topics().subscribe("topic", delivery -> {}));
      Await.join(node.topics().join("topic", "group", delivery -> {}, GroupOptions.DEFAULT));
      node.entities()
          .register(
              DurableEntity.of(
                  EntityType.of("topic", String.class, String.class),
                  String.class,
                  "",
                  (last, next, effect) -> effect.persist(next).reply(last)));
    }
    Await.join(nodes.get(1).topics().publish("topic", "before"));
  }

  private static List<NodeInfo> ringOf(Kringle node) {
    return Await.join(node.members().list(Duration.ofSeconds(5))).reports();
  }

  private static boolean hasEnded(Kringle node) {
    return node.ended().toCompletableFuture().isDone();
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS) // For a million messages.
  void fuzzedMessagesCrashNoNodeAndLoseNoData() {
    startThree();
    useTopics();
    SteadyWriter writer = new SteadyWriter(List.of(nodes.get(1), nodes.get(2)));
    writer.begin();

    List<CompletableFuture<Void>> strangers = new ArrayList<>();
    for (int i = 0; i < STRANGERS; i++) {
      SplittableRandom random = new SplittableRandom(SEED + i);
      strangers.add(
          CompletableFuture.runAsync(() -> fuzz(random), task -> new Thread(task).start()));
    }
    strangers.forEach(CompletableFuture::join);
    writer.end();
    System.out.println(
        "fuzz: seed %d, %d messages, %d handshakes refused, %d writes failed"
            .formatted(SEED, sent.get(), refused.get(), writer.failed()));

    assertThat(nodes).as("seed %d: nodes that ended", SEED).noneMatch(MessageFuzzTest::hasEnded);
    assertThat(sent.get()).isGreaterThanOrEqualTo(MESSAGES);
    writer.checkNothingIsLost("seed " + SEED);
  }

  private void fuzz(SplittableRandom random) {
    HostileBytes hostile = new HostileBytes(Schemas.all(), random, whatTheNodesKnow(random));
    KryoCodec codec = new KryoCodec(Schemas.all());
    while (sent.get() < MESSAGES && !hasEnded(nodes.get(0))) {
      try {
        batch(hostile, codec, random);
      } catch (IOException turnedAway) {
        refused.incrementAndGet();
      }
    }
  }

  /** Messages that the node takes, and in the end one that costs the connection. */
  private void batch(HostileBytes hostile, KryoCodec codec, SplittableRandom random)
      throws IOException {
    Endpoint node = Endpoint.parse(nodes.get(0).endpoint());
    try (Stranger stranger = Stranger.introduced(node, Id.random(random), 1, NOWHERE)) {
      boolean isOpen = true;
      for (int i = 0; i < BATCH && isOpen; i++) {
        byte[] message = hostile.message();
        isOpen = isTaken(codec, message);
        if (isOpen || i >= BATCH / 2) {
          stranger.frame(message);
          sent.incrementAndGet();
        }
        isOpen |= i < BATCH / 2;
      }
      stranger.frame(new byte[] {0});
      stranger.flush();
      stranger.readToTheEnd();
    }
  }

  private static boolean isTaken(KryoCodec codec, byte[] message) {
    try {
      Message decoded = codec.decodeSent(message, 0, message.length);
      return !(decoded instanceof GoAway || decoded instanceof UnknownMessage);
    } catch (MalformedMessageException refused) {
      return false;
    }
  }

  private static long incarnationOf(Endpoint node, SplittableRandom random) {
    try (Stranger stranger = Stranger.introduced(node, Id.random(random), 1, NOWHERE)) {
      return stranger.incarnationOfNode();
    } catch (IOException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
  }

  private HostileBytes.Known whatTheNodesKnow(SplittableRandom random) {
    List<Long> numbers = new ArrayList<>(List.of(0L, 1L, 2L, 5L));
    List<Id> ids = new ArrayList<>();
    List<byte[]> peers = new ArrayList<>();
    for (NodeInfo node : ringOf(nodes.get(0))) {
      ids.add(Id.ofHex(node.id()));
      Endpoint at = Endpoint.parse(node.endpoint());
      peers.add(
          HostileBytes.peer(Id.ofHex(node.id()), at.host(), at.port(), incarnationOf(at, random)));
      for (NodeInfo.Replica arc : node.arcs()) {
        numbers.add(Long.parseUnsignedLong(arc.number(), 16));
        numbers.add(arc.term());
        numbers.add(arc.applied());
      }
    }
    ids.add(Id.ofKey("key 0"));
    peers.add(HostileBytes.peer(Id.random(random), "127.0.0.1", 1, 1));
    return new HostileBytes.Known(numbers, List.of("topic", "group", "key 0", "key 1"), ids, peers);
  }
}
