package io.kringle.pubsub.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleTopic;
import io.kringle.KringleTopics;
import io.kringle.MissedMessages;
import io.kringle.MissedMessagesException;
import io.kringle.Retention;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.TopicEvent;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicStatus;
import io.kringle.TopicSubscription;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A subscriber gets every message or ends with an error, unless it has asked for gaps. */
@Tag("integration")
final class GapTest {
  private static final String TOPIC = "readings";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final SubscribeOptions FROM_ONE =
      SubscribeOptions.DEFAULT.from(new Start.After(0));
  private static final SubscribeOptions DURABLE = SubscribeOptions.DEFAULT.durable("audit");

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final KringleTopics topics = ring.node(0).topics();

  @AfterEach
  void close() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  private void publish(int count) {
    IntStream.range(0, count).mapToObj(_ -> topics.publish(TOPIC, "1")).toList().forEach(this::get);
  }

  /** Keeps the latest two messages, also for consumers. */
  private void keepTwo() {
    get(
        topics.setRetention(
            TOPIC, new Retention(2, 1_000, Duration.ofDays(1), 1, Retention.WhenFull.DROP_OLDEST)));
  }

  private static class Recorder implements TopicHandler {
    final List<Long> received = new ArrayList<>();
    final List<KringleException> ends = new ArrayList<>();

    @Override
    public void received(TopicMessage message) {
      received.add(message.sequence());
    }

    @Override
    public void ended(KringleException reason) {
      ends.add(reason);
    }

    void assertEndedByGap() {
      assertThat(ends).extracting(end -> end.kind().name()).containsExactly("MISSED_MESSAGES");
    }
  }

  /** Acknowledges nothing until it is released. */
  private static final class Slow extends Recorder {
    final CompletableFuture<Void> released = new CompletableFuture<>();

    @Override
    public CompletionStage<?> accept(TopicMessage message) {
      received(message);
      return released;
    }
  }

  private static final class Reader implements Flow.Subscriber<TopicEvent> {
    final List<TopicEvent> events = new ArrayList<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(TopicEvent event) {
      events.add(event);
    }

    @Override
    public void onError(Throwable failure) {
      ended.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      ended.complete(null);
    }
  }

  @Test
  void burstReachesASlowSubscriberWholeUnderTheDefaultRetention() {
    Slow slow = new Slow();
    get(topics.subscribe(TOPIC, slow));
    IntStream.range(0, 50).forEach(_ -> publish(1_000));

    slow.released.complete(null);
    ring.run(MINUTE);

    assertThat(slow.received.size()).isEqualTo(50_000);
    assertThat(slow.received).isSorted();
    assertThat(slow.ends).isEmpty();
  }

  @Test
  void slowSubscriberEndsAtTheGapAndGetsNothingBeyondIt() {
    keepTwo();
    Slow slow = new Slow();
    get(topics.subscribe(TOPIC, slow));
    IntStream.range(0, 5).forEach(_ -> publish(1_000));
    ring.run(MINUTE);

    slow.released.complete(null);
    ring.run(MINUTE);
    publish(1);
    ring.run(MINUTE);

    slow.assertEndedByGap();
    assertThat(slow.received).isEqualTo(LongStream.rangeClosed(1, 64).boxed().toList());
    assertThat(get(topics.describe(TOPIC)).orElseThrow().subscribers()).isZero();
  }

  private void dropEightOfTenForAbsentConsumers() {
    keepTwo();
    get(get(topics.subscribe(TOPIC, _ -> {}, DURABLE)).cancel());
    get(get(topics.join(TOPIC, "billing", _ -> {}, GroupOptions.DEFAULT)).leave());
    ring.run(MINUTE);
    publish(10);
    ring.run(MINUTE);
  }

  @Test
  void everySubscriberOfADurableSubscriptionEndsAtItsGap() {
    dropEightOfTenForAbsentConsumers();
    for (int attempt = 0; attempt < 2; attempt++) {
      Recorder subscriber = new Recorder();
      get(topics.subscribe(TOPIC, subscriber, DURABLE));
      ring.run(MINUTE);

      subscriber.assertEndedByGap();
      assertThat(subscriber.received).isEmpty();
    }
  }

  @Test
  void everyMemberOfAGroupEndsAtItsGap() {
    dropEightOfTenForAbsentConsumers();
    List<Recorder> members = List.of(new Recorder(), new Recorder());
    members.forEach(member -> get(topics.join(TOPIC, "billing", member, GroupOptions.DEFAULT)));
    ring.run(MINUTE);

    members.forEach(Recorder::assertEndedByGap);
    assertThat(get(topics.describe(TOPIC)).orElseThrow().groups())
        .singleElement()
        .satisfies(group -> assertThat(group.offset()).isZero())
        .satisfies(group -> assertThat(group.members()).isZero());
  }

  @Test
  void newGroupThatStartsInAGapDoesNotPassIt() {
    keepTwo();
    publish(10);
    GroupOptions fromOne = GroupOptions.DEFAULT.from(new Start.After(0));
    for (int attempt = 0; attempt < 2; attempt++) {
      Recorder member = new Recorder();
      get(topics.join(TOPIC, "billing", member, fromOne));
      ring.run(MINUTE.multipliedBy(5));

      member.assertEndedByGap();
    }
  }

  @Test
  void reactiveStreamFailsAtAGap() {
    keepTwo();
    publish(10);
    Reader reader = new Reader();

    topics.publisher(TOPIC, FROM_ONE).subscribe(reader);
    ring.run(MINUTE);

    assertThat(reader.events).isEmpty();
    assertThat(reader.ended.exceptionNow()).hasMessageContaining("8 unread messages from number 1");
  }

  @Test
  void reactiveStreamCompletesWhenItsNodeStops() {
    Reader reader = new Reader();
    topics.publisher(TOPIC, FROM_ONE).subscribe(reader);
    ring.run(MINUTE);

    ring.get(ring.stop(0), MINUTE.multipliedBy(5));

    assertThat(reader.ended).isCompleted();
  }

  @Test
  void typedSubscriberGetsNothingBeyondAMessageOfAnotherType() {
    List<Integer> received = new ArrayList<>();
    get(topics.topic(TOPIC, Integer.class).subscribe(received::add));

    List.of("1", "two", "3").forEach(text -> get(topics.publish(TOPIC, text)));
    ring.run(MINUTE);

    assertThat(received).containsExactly(1);
  }

  @Test
  void typedSubscriptionReportsWhyItHasEnded() {
    keepTwo();
    List.of("1", "2", "three", "4").forEach(text -> get(topics.publish(TOPIC, text)));
    KringleTopic<Integer> typed = topics.topic(TOPIC, Integer.class);

    TopicSubscription late = get(typed.subscribe((_, _) -> {}, FROM_ONE));
    TopicSubscription mistyped =
        get(typed.subscribe((_, _) -> {}, FROM_ONE.from(new Start.Oldest())));

    assertThatThrownBy(() -> get(late.ended()))
        .cause()
        .isInstanceOfSatisfying(
            MissedMessagesException.class,
            gap -> assertThat(gap.messages()).isEqualTo(new MissedMessages(TOPIC, 1, 2)));
    assertThatThrownBy(() -> get(mistyped.ended()))
        .hasFieldOrPropertyWithValue("kind", KringleException.Kind.INVALID)
        .hasMessageContaining("message 3");
  }

  @Test
  void optionLetsTypedSubscribersAndStreamsGoOn() {
    keepTwo();
    List.of("1", "2", "three", "4").forEach(text -> get(topics.publish(TOPIC, text)));
    List<Integer> received = new ArrayList<>();
    Reader reader = new Reader();

    get(
        topics
            .topic(TOPIC, Integer.class)
            .subscribe((value, _) -> received.add(value), FROM_ONE.allowGaps()));
    topics.publisher(TOPIC, FROM_ONE.allowGaps()).subscribe(reader);
    ring.run(MINUTE);

    assertThat(received).containsExactly(4);
    assertThat(reader.events).hasSize(3).startsWith(new MissedMessages(TOPIC, 1, 2));
  }

  @Test
  void optionTakesAGroupAndADurableSubscriptionPastTheirGap() {
    dropEightOfTenForAbsentConsumers();
    GroupMembership strict = get(topics.join(TOPIC, "billing", _ -> {}, GroupOptions.DEFAULT));
    assertThatThrownBy(() -> get(strict.ended())).hasCauseInstanceOf(MissedMessagesException.class);

    get(topics.join(TOPIC, "billing", _ -> {}, GroupOptions.DEFAULT.allowGaps()));
    get(topics.subscribe(TOPIC, _ -> {}, DURABLE.allowGaps()));
    ring.run(MINUTE);

    TopicStatus status = get(topics.describe(TOPIC)).orElseThrow();
    assertThat(status.groups().getFirst().offset()).isEqualTo(10);
    assertThat(status.durables().getFirst().offset()).isEqualTo(10);
  }

  @Test
  void takeoverFailsTheStageOfALambdaButCancellationDoesNot() {
    TopicSubscription replaced = get(topics.subscribe(TOPIC, _ -> {}, DURABLE));
    TopicSubscription successor = get(ring.node(1).topics().subscribe(TOPIC, _ -> {}, DURABLE));

    assertThatThrownBy(() -> get(replaced.ended())).hasMessageContaining("taken over");
    successor.close();
    assertThat(get(successor.ended())).isNull();
  }
}
