package io.kringle.pubsub.protocol;

import static io.kringle.pubsub.protocol.Cluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.MissedMessages;
import io.kringle.PublishResult;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.SubscribeOptions.WhenSlow;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.protocol.Cluster.Node;
import io.kringle.pubsub.protocol.Cluster.Outcome;
import io.kringle.pubsub.protocol.support.ChunkLedger;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.ring.Id;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32C;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

/** Messages that travel in pieces: whole, in their place, or not at all. */
class LargeMessagesTest {
  private static final int LARGE = 3_000_000;
  private static final SubscribeOptions OLDEST = SubscribeOptions.DEFAULT.from(new Start.Oldest());

  private final Cluster cluster = Cluster.fixed(1, 6);
  private final Node node = cluster.nodes.get(0);

  private static Bytes message(int seed, int size) {
    byte[] bytes = new byte[size];
    new Random(seed).nextBytes(bytes);
    return Bytes.of(bytes);
  }

  private static List<Bytes> listen(Node at) {
    List<Bytes> heard = new ArrayList<>();
    at.topics.subscribe(
        TOPIC,
        event -> heard.add(event.payload()),
        OLDEST,
        result -> assertThat(result.isOk()).isTrue());
    return heard;
  }

  private Outcome<PublishResult> publish(Bytes message) {
    Outcome<PublishResult> outcome = new Outcome<>();
    node.topics.publish(TOPIC, message, outcome);
    cluster.run(2);
    return outcome;
  }

  @Test
  void largeAndSmallMessagesArriveWholeInOrderWithoutGaps() {
    cluster.ledgers.unreadable(0.2);
    List<Bytes> live = listen(cluster.nodes.get(3));
    cluster.run(2);
    List<Bytes> all = new ArrayList<>();
    for (int i = 1; i <= 10; i++) {
      all.add(message(i, i % 2 == 0 ? LARGE + i : i));
      assertThat(publish(all.get(i - 1)).value().sequence()).isEqualTo(i);
    }
    List<Bytes> late = listen(cluster.nodes.get(4));
    cluster.run(60);
    assertThat(live).isEqualTo(all);
    assertThat(late).isEqualTo(all);
  }

  private long publishOnce(String key, Bytes message) {
    Outcome<PublishResult> outcome = new Outcome<>();
    node.topics.publish(TOPIC, Optional.of(key), message, outcome);
    cluster.run(2);
    return outcome.value().sequence();
  }

  @Test
  void idempotencyKeyDeduplicatesSmallAndLargeMessages() {
    List<Bytes> heard = listen(cluster.nodes.get(3));
    cluster.run(2);
    Bytes small = message(1, 10);
    Bytes large = message(2, LARGE);
    for (int i = 0; i < 2; i++) {
      assertThat(publishOnce("small", small)).isEqualTo(1);
      assertThat(publishOnce("large", large)).isEqualTo(2);
    }
    cluster.run(10);
    assertThat(heard).containsExactly(small, large);
    for (String key : List.of("", "x".repeat(TopicOperations.MAX_KEY_LENGTH + 1))) {
      Outcome<PublishResult> refused = new Outcome<>();
      node.topics.publish(TOPIC, Optional.of(key), small, refused);
      cluster.run(1);
      assertThat(refused.result.fold(any -> Failure.Kind.CLOSED, Failure::kind))
          .isEqualTo(Failure.Kind.INVALID);
    }
  }

  @Test
  void deliversMaximumSizeMessageAndPayloadResemblingManifest() {
    List<Bytes> heard = listen(cluster.nodes.get(3));
    cluster.run(2);
    Bytes largest = message(1, TopicOperations.MAX_MESSAGE_BYTES);
    Bytes sly = new ChunkManifest(5, 0, 1).encode();
    assertThat(publish(largest).value().sequence()).isEqualTo(1);
    cluster.run(5);
    assertThat(publish(sly).value().sequence()).isEqualTo(2);
    cluster.run(5);
    assertThat(heard).containsExactly(largest, sly);
  }

  @Test
  void manifestThatNamesChunksOfAnotherMessageIsNotDelivered() {
    publish(message(1, LARGE));
    ChunkManifest real = ChunkManifest.decode(cluster.ledgers.payloads(Id.ofKey(TOPIC)).get(0));
    cluster.ledgers.put(
        Id.ofKey(TOPIC), new ChunkManifest(LARGE, real.checksum() + 1, real.upload()).encode());

    Outcome<List<TopicOperations.Event>> read = new Outcome<>();
    cluster.nodes.get(3).topics.read(TOPIC, 0, read);
    cluster.run(5);

    assertThat(read.value()).extracting(TopicOperations.Event::sequence).containsExactly(1L);
  }

  @Test
  void deliversMessageWhoseChunksLieInTheChunkLedger() {
    Bytes message = message(1, ChunkManifest.CHUNK_BYTES + 5);
    Id chunks = ChunkLedger.name(TOPIC).id();
    cluster.ledgers.put(chunks, ChunkManifest.chunk(message, 0));
    cluster.ledgers.put(chunks, Bytes.utf8("of another publisher"));
    cluster.ledgers.put(chunks, ChunkManifest.chunk(message, 1));
    CRC32C checksum = new CRC32C();
    checksum.update(message.array());
    cluster.ledgers.put(
        Id.ofKey(TOPIC),
        new ChunkManifest(message.size(), (int) checksum.getValue(), 0, List.of(1L, 3L)).encode());

    List<Bytes> heard = listen(cluster.nodes.get(3));
    cluster.run(10);

    assertThat(heard).containsExactly(message);
  }

  @Test
  void chunksWithoutManifestAreNeverDelivered() {
    List<Bytes> heard = listen(cluster.nodes.get(3));
    cluster.run(2);
    Outcome<PublishResult> lost = new Outcome<>();
    Node dying =
        cluster.nodes.stream()
            .filter(each -> each != node && each != cluster.rootOf(TOPIC))
            .findFirst()
            .orElseThrow();
    dying.topics.publish(TOPIC, message(1, LARGE), lost);
    cluster.run(0.1);
    cluster.simulation.vanish(dying.peer.id());
    cluster.run(2);
    publish(Bytes.utf8("after"));
    cluster.run(2);
    assertThat(lost.result).isNull();
    assertThat(heard).containsExactly(Bytes.utf8("after"));
  }

  @Test
  void messageWithTrimmedChunkIsReportedAsMissed() {
    publish(message(1, LARGE));
    publish(Bytes.utf8("small"));
    cluster.ledgers.dropChunks();
    Taker acceptor = cluster.nodes.get(2).subscribe(OLDEST).confirmed();
    cluster.run(5);
    assertThat(acceptor.missed).containsExactly(new MissedMessages(TOPIC, 1, 1));
    assertThat(acceptor.sequences).containsExactly(2L);
  }

  @Test
  void bufferLimitCountsSizeOfWholeMessage() {
    SubscribeOptions few = SubscribeOptions.DEFAULT.buffer(10, LARGE);
    Taker acceptor = cluster.nodes.get(2).subscribe(few).confirmed().holding();
    Taker dropping = cluster.nodes.get(3).subscribe(few.whenSlow(WhenSlow.DROP_OLDEST)).confirmed();
    for (int i = 1; i <= 3; i++) {
      publish(message(i, LARGE / 2 + 1));
    }
    cluster.run(5);
    assertThat(acceptor.sequences).containsExactly(1L);
    assertThat(dropping.sequences).as("who is ready drops nothing").containsExactly(1L, 2L, 3L);
    acceptor.release();
    cluster.run(5);
    assertThat(acceptor.sequences).containsExactly(1L, 2L, 3L);
  }

  @Test
  void groupMemberReceivesReassembledMessage() {
    List<Bytes> handled = new ArrayList<>();
    TopicOperations.Member member =
        (event, done) -> {
          handled.add(event.payload());
          done.accept(true);
        };
    cluster.ledgers.unreadable(0.2);
    Outcome<TopicOperations.Membership> joined = new Outcome<>();
    cluster.nodes.get(5).topics.join(TOPIC, "group", member, GroupOptions.DEFAULT, joined);
    cluster.run(5);
    assertThat(joined.value()).isNotNull();
    publish(message(1, LARGE));
    publish(Bytes.utf8("small"));
    cluster.run(10);
    assertThat(handled).containsExactlyInAnyOrder(message(1, LARGE), Bytes.utf8("small"));
  }

  @Property(tries = 100)
  void chunksReassembleToMessageAndManifestRoundTrips(
      @ForAll @IntRange(max = 4 * ChunkManifest.CHUNK_BYTES) int size,
      @ForAll @LongRange(min = 1, max = 1L << 60) long number) {
    Bytes message = message(size, size);
    int sum = 0;
    for (int i = 0; i < ChunkManifest.count(size); i++) {
      Bytes chunk = ChunkManifest.chunk(message, i);
      assertThat(chunk.size()).isLessThanOrEqualTo(ChunkManifest.CHUNK_BYTES);
      assertThat(chunk.array())
          .isEqualTo(Arrays.copyOfRange(message.array(), sum, sum + chunk.size()));
      sum += chunk.size();
    }
    assertThat(sum).isEqualTo(size);

    ChunkManifest manifest = new ChunkManifest(size, 0, number);
    assertThat(ChunkManifest.isManifest(manifest.encode())).isTrue();
    assertThat(ChunkManifest.decode(manifest.encode())).isEqualTo(manifest);
    assertThat(ChunkManifest.isManifest(message(1, 100))).isFalse();
  }

  /** As a peer may send it: a message like any other. */
  @Test
  void malformedPayloadWithManifestMagicIsNotManifest() {
    for (ChunkManifest other :
        List.of(new ChunkManifest(-1, 0, 1), new ChunkManifest(Integer.MAX_VALUE, 0, 1))) {
      assertThat(ChunkManifest.hasMagic(other.encode())).isTrue();
      assertThat(ChunkManifest.isManifest(other.encode())).as("%s", other).isFalse();
    }
    byte[] torn = new ChunkManifest(1, 0, 1).encode().array();
    assertThat(ChunkManifest.isManifest(Bytes.of(Arrays.copyOf(torn, torn.length - 1)))).isFalse();
    assertThat(ChunkManifest.isManifest(Bytes.of(Arrays.copyOf(torn, torn.length - 11)))).isFalse();
  }
}
