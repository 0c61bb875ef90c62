package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleTopics;
import io.kringle.MissedMessages;
import io.kringle.Retention;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.pubsub.protocol.support.ChunkLedger;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.testing.RingInspector;
import io.kringle.testing.SimulatedMisses;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A topic keeps a message until its consumers have it. */
@Tag("integration")
final class BacklogTest {
  private static final String TOPIC = "orders";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final SubscribeOptions DURABLE = SubscribeOptions.DEFAULT.durable("audit");

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final Kringle client = ring.node(joinedClient());
  private final KringleTopics topics = client.topics();

  private int joinedClient() {
    int number = ring.addClient();
    get(ring.joined(number));
    return number;
  }

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  private void publish(int count) {
    IntStream.range(0, count)
        .mapToObj(i -> topics.publish(TOPIC, new byte[36]))
        .toList()
        .forEach(this::get);
  }

  private static List<Long> numbers(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  private static final class Recorder implements TopicHandler {
    final List<Long> received = new ArrayList<>();
    final List<MissedMessages> missed = new ArrayList<>();
    int failingNotices;

    @Override
    public void received(TopicMessage message) {
      received.add(message.sequence());
    }

    @Override
    public void missed(MissedMessages gap) {
      if (failingNotices-- > 0) {
        throw new IllegalStateException("the database is down");
      }
      missed.add(gap);
    }
  }

  /** Each message of {@link #publish} counts 100 bytes. */
  private void limit(long backlogBytes, Retention.WhenFull policy) {
    get(topics.setRetention(TOPIC, new Retention(2, 1_000, MINUTE, backlogBytes, policy)));
  }

  private void createGroup() {
    get(get(topics.join(TOPIC, "billing", message -> {}, GroupOptions.DEFAULT)).leave());
  }

  private void createDurable() {
    get(get(topics.subscribe(TOPIC, message -> {}, DURABLE)).cancel());
  }

  private long retained() {
    return get(topics.describe(TOPIC)).orElseThrow().messages();
  }

  private String actions() {
    return IntStream.range(0, 3)
        .mapToObj(node -> get(ring.node(node).health()).actions())
        .toList()
        .toString();
  }

  @Test
  void absentConsumersReceiveEverythingAfterAllServersHaveRestarted() {
    limit(1 << 20, Retention.WhenFull.REJECT);
    createGroup();
    createDurable();
    publish(2_000);
    IntStream.range(0, 3).forEach(ring::crash);
    IntStream.range(0, 3).forEach(ring::restart);
    ring.run(Duration.ofMinutes(15));

    Recorder member = new Recorder();
    get(topics.join(TOPIC, "billing", member, GroupOptions.DEFAULT));
    ring.run(MINUTE);
    assertThat(member.received).containsExactlyInAnyOrderElementsOf(numbers(1, 2_000));
    assertThat(retained()).as("the durable subscription still needs them").isEqualTo(2_000);

    Recorder subscriber = new Recorder();
    get(topics.subscribe(TOPIC, subscriber, DURABLE));
    ring.run(MINUTE);
    assertThat(subscriber.received).isEqualTo(numbers(1, 2_000));
    assertThat(retained()).isZero();
  }

  @Test
  void largeMessagesStayWholeInTheBacklogAndCountTowardsItsQuota() {
    limit(5_000_000, Retention.WhenFull.REJECT);
    createGroup();
    get(topics.publish(TOPIC, new byte[2_000_000]));
    get(topics.publish(TOPIC, new byte[2_000_001]));
    assertThatThrownBy(() -> get(topics.publish(TOPIC, new byte[2_000_002])))
        .hasMessageContaining("quota");
    ring.run(Duration.ofMinutes(25));

    List<Integer> sizes = new ArrayList<>();
    get(
        topics.join(
            TOPIC,
            "billing",
            message -> sizes.add(message.payload().length),
            GroupOptions.DEFAULT));
    ring.run(MINUTE);

    assertThat(sizes).containsExactly(2_000_000, 2_000_001);
    assertThat(get(topics.publish(TOPIC, new byte[4_000_000])).sequence()).isEqualTo(3);
  }

  @Test
  void migratedLargeMessageKeepsItsChunksWhileItIsInTheBacklog() {
    limit(5_000_000, Retention.WhenFull.REJECT);
    createGroup();
    Bytes message = Bytes.of(new byte[ChunkManifest.CHUNK_BYTES + 5]);
    CRC32C checksum = new CRC32C();
    checksum.update(message.array());
    LedgerName chunks = ChunkLedger.name(TOPIC);
    Ledgers ledgers = RingInspector.stack(ring, 0).replication().ledgers();
    this.<Retention>call(done -> ledgers.retain(chunks, Retention.ofAge(MINUTE), MINUTE, done));
    append(chunks, ChunkManifest.chunk(message, 0));
    append(chunks, ChunkManifest.chunk(message, 1));
    append(
        LedgerName.of(TOPIC),
        new ChunkManifest(message.size(), (int) checksum.getValue(), 0, List.of(1L, 2L)).encode());
    IntStream.range(0, 3).forEach(ring::crash);
    IntStream.range(0, 3).forEach(ring::restart);
    ring.run(Duration.ofMinutes(15));

    List<Integer> sizes = new ArrayList<>();
    get(topics.join(TOPIC, "billing", it -> sizes.add(it.payload().length), GroupOptions.DEFAULT));
    ring.run(Duration.ofMinutes(50));

    assertThat(sizes).containsExactly(message.size());
    Ledgers restarted = RingInspector.stack(ring, 0).replication().ledgers();
    Ledgers.Summary left = call(done -> restarted.describe(chunks, MINUTE, done));
    assertThat(left.firstStored()).isEqualTo(3);
  }

  private void append(LedgerName ledger, Bytes payload) {
    Ledgers ledgers = RingInspector.stack(ring, 0).replication().ledgers();
    this.<Ledgers.Appended>call(done -> ledgers.append(ledger, payload, MINUTE, done));
  }

  /** Calls the protocols of node 0. */
  private <T> T call(Async<T> request) {
    CompletableFuture<Result<T>> result = new CompletableFuture<>();
    SimulatedMisses.inStep(ring, 0, _ -> request.start(result::complete));
    return ((Result.Ok<T>) get(result)).value();
  }

  @Test
  void publishAtTheQuotaNamesTheConsumerAndSucceedsOnceThatIsDeleted() {
    limit(1_000, Retention.WhenFull.REJECT);
    createGroup();
    publish(6);
    publish(4);
    assertThat(actions()).contains("[topic-backlog]", "group billing");
    assertThatThrownBy(() -> publish(1))
        .hasMessageContainingAll("quota", "group billing", "topic forget");

    assertThat(get(topics.deleteGroup(TOPIC, "billing"))).isTrue();

    publish(20);
    ring.run(Duration.ofSeconds(1));
    assertThat(retained()).isEqualTo(2);
    assertThat(actions()).doesNotContain("[topic-backlog]");
  }

  @Test
  void publishesAtTheQuotaFailAtOnce() {
    limit(1_000, Retention.WhenFull.REJECT);
    createGroup();
    publish(6);
    publish(4);

    var rejected = topics.publish(TOPIC, new byte[100]).toCompletableFuture();
    ring.run(Duration.ofMillis(500));

    assertThat(rejected).isCompletedExceptionally();
  }

  @Test
  void groupWithMembersIsNotDeleted() {
    get(topics.join(TOPIC, "billing", message -> {}, GroupOptions.DEFAULT));

    assertThatThrownBy(() -> get(topics.deleteGroup(TOPIC, "billing")))
        .hasMessageContaining("has members");
  }

  @Test
  void recreatedConsumerHoldsItsBacklog() {
    limit(1 << 20, Retention.WhenFull.REJECT);
    createGroup();
    get(topics.deleteGroup(TOPIC, "billing"));
    createGroup();

    publish(50);
    ring.run(Duration.ofMinutes(25));

    assertThat(retained()).isEqualTo(50);
  }

  @Test
  void consumersOfATopicThatDropsAreToldWhatTheyMissed() {
    limit(1_000, Retention.WhenFull.DROP_OLDEST);
    createGroup();
    createDurable();
    publish(30);
    Recorder member = new Recorder();
    Recorder subscriber = new Recorder();

    get(topics.join(TOPIC, "billing", member, GroupOptions.DEFAULT));
    get(topics.subscribe(TOPIC, subscriber, DURABLE));
    ring.run(Duration.ofSeconds(10));

    for (Recorder each : List.of(member, subscriber)) {
      assertThat(each.missed).containsExactly(new MissedMessages(TOPIC, 1, 20));
      assertThat(each.received).containsExactlyInAnyOrderElementsOf(numbers(21, 30));
    }
  }

  @Test
  void noticeOfMissedMessagesIsRepeatedUntilItsHandlerSucceeds() {
    limit(1_000, Retention.WhenFull.DROP_OLDEST);
    createGroup();
    createDurable();
    publish(30);
    Recorder member = new Recorder();
    Recorder subscriber = new Recorder();
    member.failingNotices = 2;
    subscriber.failingNotices = 2;

    get(topics.join(TOPIC, "billing", member, GroupOptions.DEFAULT));
    get(topics.subscribe(TOPIC, subscriber, DURABLE));
    ring.run(Duration.ofSeconds(10));

    assertThat(List.of(member.missed, subscriber.missed))
        .containsOnly(List.of(new MissedMessages(TOPIC, 1, 20)));
    for (Recorder each : List.of(member, subscriber)) {
      assertThat(each.received).containsExactlyInAnyOrderElementsOf(numbers(21, 30));
    }
  }

  @Test
  void groupLearnsOfAGapBeforeAKeyGoesOn() {
    limit(1_000, Retention.WhenFull.DROP_OLDEST);
    createGroup();
    IntStream.range(0, 30)
        .forEach(i -> get(topics.publish(TOPIC, new byte[36], Headers.orderingKey("order"))));
    Recorder member = new Recorder();
    member.failingNotices = Integer.MAX_VALUE;

    get(topics.join(TOPIC, "billing", member, GroupOptions.DEFAULT));
    ring.run(Duration.ofSeconds(10));
    assertThat(member.received).isEmpty();
    member.failingNotices = 0;
    ring.run(Duration.ofSeconds(10));

    assertThat(member.missed).hasSize(1);
    assertThat(member.received).isEqualTo(numbers(member.missed.getFirst().count() + 1, 30));
  }

  @Test
  void droppedMessageThatAwaitedItsRedeliveryDoesNotHoldTheBacklog() {
    limit(1_000, Retention.WhenFull.DROP_OLDEST);
    TopicHandler failsSecond =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<?> accept(TopicMessage message) {
            return message.sequence() == 1
                ? new CompletableFuture<>()
                : CompletableFuture.failedFuture(new IllegalStateException("on purpose"));
          }
        };
    GroupMembership member = get(topics.join(TOPIC, "billing", failsSecond, GroupOptions.DEFAULT));
    publish(2);
    ring.run(Duration.ofSeconds(2));
    get(member.leave());
    ring.run(MINUTE);
    for (int i = 0; i < 30; i++) {
      publish(1);
    }
    ring.run(MINUTE);

    get(topics.join(TOPIC, "billing", message -> {}, GroupOptions.DEFAULT.allowGaps()));
    ring.run(MINUTE);

    assertThat(retained()).as("the messages are past their retention").isZero();
  }

  @Test
  void deadLettersOutlastTheRetentionOfTheirTopic() {
    get(topics.setRetention(topics.deadLetterTopic(TOPIC, "billing"), new Retention(1, 1, MINUTE)));
    TopicHandler failing =
        message -> {
          throw new IllegalStateException("poison");
        };
    get(topics.join(TOPIC, "billing", failing, GroupOptions.DEFAULT.maxAttempts(1)));

    publish(5);
    ring.run(Duration.ofMinutes(3));

    assertThat(get(topics.deadLetters(TOPIC, "billing", 0))).hasSize(5);
  }
}
