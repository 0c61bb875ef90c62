package io.kringle.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.KringleFuture;
import io.kringle.KringleTopics;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A message of a topic keeps its headers and time, and a dead letter says when, where and why. */
final class TopicHeadersTest extends HeadersRing {
  private static final GroupOptions TWO_ATTEMPTS =
      GroupOptions.DEFAULT.maxAttempts(2).retryDelay(Duration.ofSeconds(4));

  private List<TopicMessage> deadLetters() {
    return app.topics().deadLetters("orders", "billing", 0).await();
  }

  @Test
  @Tag("integration")
  void aMessageHasTheSameHeadersAndTimeWhenItIsLiveAndAfterARestart() {
    List<TopicMessage> live = subscribe("orders");
    app.topics().publish("orders", new byte[] {1}, HEADERS).await();
    ring.run(Duration.ofSeconds(1));
    app.topics().publish("orders", new byte[KringleTopics.MAX_MESSAGE_BYTES], FULL).await();
    ring.await(() -> live.size() == 2, MINUTE);
    restartServers();
    List<TopicMessage> stored = subscribe("orders");
    ring.await(() -> stored.size() == 2, MINUTE);

    assertThat(stored)
        .extracting(TopicMessage::headers, each -> each.payload().length, TopicMessage::time)
        .containsExactly(
            tuple(HEADERS, 1, live.get(0).time()),
            tuple(FULL, KringleTopics.MAX_MESSAGE_BYTES, live.get(1).time()));
    assertThat(live).extracting(TopicMessage::headers).containsExactly(HEADERS, FULL);
    assertThat(live.get(0).time()).isBetween(START, START.plusSeconds(30));
    assertThat(live.get(1).time()).isAfter(live.get(0).time());
  }

  @Test
  void aDeadLetterKeepsItsHeadersAndItsLastFailureEvenIfTheGroupsLeaderDies() {
    AtomicInteger failures = new AtomicInteger();
    app.topics()
        .join(
            "orders",
            "billing",
            message -> {
              failures.incrementAndGet();
              throw new IllegalStateException("no account, try " + message.delivery());
            },
            TWO_ATTEMPTS)
        .await();
    app.topics().publish("orders", "order 7".getBytes(UTF_8), FULL).await();
    ring.await(() -> failures.get() == 2, MINUTE);
    ring.run(Duration.ofMillis(500));
    assertThat(deadLetters()).isEmpty();
    restartServers();
    ring.run(Duration.ofSeconds(40));

    TopicMessage letter = deadLetters().get(0);
    TopicMessage.DeadLetter failure = letter.deadLetter().orElseThrow();
    assertThat(letter.text()).isEqualTo("order 7");
    assertThat(letter.headers()).isEqualTo(FULL);
    assertThat(failure.reason()).isEqualTo("java.lang.IllegalStateException: no account, try 2");
    assertThat(failure.worker()).contains(app.id().substring(0, 8));
    assertThat(List.of(failure.sequence(), (long) failure.attempts())).containsExactly(1L, 2L);
    assertThat(List.of(START, failure.published(), failure.failed(), letter.time()))
        .isSorted()
        .doesNotHaveDuplicates();

    List<TopicMessage> all = subscribe("orders");
    app.topics().republish("orders", "billing", 1).await();
    ring.await(() -> all.size() == 2, MINUTE);
    assertThat(all.get(1).headers()).isEqualTo(FULL);
    assertThat(all.get(1).deadLetter()).isEmpty();
  }

  @Test
  @Tag("integration")
  void hundredsOfSimultaneousDeadLettersAllHaveTheirReasons() {
    int count = 600;
    CompletableFuture<Void> failure = new CompletableFuture<>();
    AtomicInteger held = new AtomicInteger();
    TopicHandler handler =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<?> accept(TopicMessage message) {
            held.incrementAndGet();
            return failure;
          }
        };
    app.topics()
        .join("orders", "billing", handler, GroupOptions.DEFAULT.maxAttempts(1).concurrency(count))
        .await();
    IntStream.range(0, count)
        .mapToObj(i -> app.topics().publish("orders", "m" + i))
        .toList()
        .forEach(KringleFuture::await);
    ring.await(() -> held.get() == count, MINUTE);
    failure.completeExceptionally(new IllegalStateException("€".repeat(2_000)));
    ring.run(Duration.ofSeconds(20));

    assertThat(app.topics().describe("orders").await().orElseThrow().groups().get(0).deadLetters())
        .isEqualTo(count);
    for (long after = 0; after < count; ) {
      List<TopicMessage> page = app.topics().deadLetters("orders", "billing", after).await();
      assertThat(page)
          .isNotEmpty()
          .allMatch(letter -> letter.deadLetter().orElseThrow().reason().contains("€€€"));
      after += page.size();
    }
  }

  @Test
  @Tag("integration")
  void deadLettersAreAFindingUntilTheirTopicIsDeleted() {
    GroupMembership member =
        app.topics()
            .join(
                "orders",
                "billing",
                message -> {
                  throw new IllegalStateException();
                },
                GroupOptions.DEFAULT.maxAttempts(1))
            .await();
    ring.run(MINUTE);
    app.topics().publish("orders", "order 7").await();
    ring.run(Duration.ofSeconds(10));
    member.leave().await();
    ring.run(Duration.ofSeconds(15));

    assertThat(actions())
        .singleElement()
        .asString()
        .contains("group 'billing' of topic 'orders' has 1 dead letter:")
        .endsWith("[dead-letters]");
    assertThat(
            IntStream.range(0, 3)
                .mapToObj(i -> ring.node(i).metrics().await())
                .collect(Collectors.joining()))
        .contains(
            "kringle_topics_dead_letters_total 1.0",
            "kringle_topics_group_dead_letters{group=\"billing\",topic=\"orders\"} 1.0");

    app.topics().delete(app.topics().deadLetterTopic("orders", "billing")).await();
    ring.run(Duration.ofSeconds(25));
    assertThat(actions()).isEmpty();
  }

  private List<String> actions() {
    return app.members().list().await().health().actions().stream()
        .filter(line -> line.contains("dead"))
        .toList();
  }
}
