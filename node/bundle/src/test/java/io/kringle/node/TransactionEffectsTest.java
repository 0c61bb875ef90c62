package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleQueue;
import io.kringle.KringleStore;
import io.kringle.KringleTopic;
import io.kringle.Retention;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the messages and tasks that transactions publish and enqueue. */
final class TransactionEffectsTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(3).seed(1).start();
  private final Kringle client = ring.get(ring.joined(ring.addClient()), LIMIT);
  private final KringleStore store = client.store();
  private final KringleTopic<String> events = client.topics().topic("events", String.class);
  private final KringleQueue<String> mails = client.tasks().queue("mails", String.class);

  @BeforeEach
  void settle() {
    ring.run(Duration.ofSeconds(10));
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  private List<String> published() {
    List<String> all = new ArrayList<>();
    var subscription =
        events
            .subscribe(
                (text, message) ->
                    all.add(message.orderingKey().map(key -> key + ":").orElse("") + text),
                SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest()))
            .await();
    ring.run(Duration.ofSeconds(2));
    subscription.cancel().await();
    return all;
  }

  @Test
  void effectsFollowACommitWithoutAnotherVersionAndNeverAFailure() {
    List<String> sent = new ArrayList<>();
    mails.work((mail, _) -> sent.add(mail), 4);

    store
        .transact(tx -> {
          tx.put("order", "paid");
          tx.publish(events, "17", "paid");
          tx.enqueue(mails, "late", TaskOptions.DEFAULT.lane("ann").after(Duration.ofSeconds(1)));
          tx.enqueue(mails, "behind", TaskOptions.DEFAULT.lane("ann"));
          tx.enqueue(mails, "first", TaskOptions.DEFAULT.unique("once"));
          tx.enqueue(mails, "second", TaskOptions.DEFAULT.unique("once"));
        })
        .await();
    long version = store.get("order").await().version();
    store.transact(tx -> tx.publish(events, "alone")).await();
    KringleFuture<Void> failed =
        store.transact(tx -> {
          tx.publish(events, "never");
          throw new IllegalStateException("no");
        });

    assertThatExceptionOfType(KringleException.class).isThrownBy(failed::await);
    assertThat(published()).containsExactlyInAnyOrder("17:paid", "alone");
    assertThat(sent).containsExactly("first", "late", "behind");
    assertThat(store.get("order").await().version()).isEqualTo(version);
  }

  /** Each transaction writes a record of its own first, so only the counter orders them. */
  private KringleFuture<Void> count(int number) {
    return store.transact(tx -> {
      int next = tx.get("counter").text().map(Integer::parseInt).orElse(0) + 1;
      tx.put("own/" + number, "x");
      tx.put("counter", "" + next);
      tx.publish(events, "" + next);
    });
  }

  private static List<String> upTo(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(String::valueOf).toList();
  }

  @Test
  void messagesOfTransactionsThatShareAnyRecordArriveInCommitOrderAtOnce() {
    IntStream.range(0, 60).mapToObj(this::count).toList().forEach(KringleFuture::await);
    ring.run(Duration.ofMillis(200));

    assertThat(client.topics().describe("events").await().orElseThrow().lastSequence())
        .isEqualTo(60);
    assertThat(published()).isEqualTo(upTo(60));
  }

  @Test
  void tasksOfALaneRunInCommitOrderIfTheirTransactionsShareAnyRecord() {
    IntFunction<KringleFuture<Void>> enqueue =
        number ->
            store.transact(tx -> {
              int next = tx.get("counter").text().map(Integer::parseInt).orElse(0) + 1;
              tx.put("own/" + number, "x");
              tx.put("counter", "" + next);
              tx.enqueue(mails, "" + next, TaskOptions.DEFAULT.lane("ann"));
            });
    // The other servers' effects must wait for those of this one.
    ring.slowDisk(0, Duration.ofMillis(50));
    ring.lose(0.05);
    IntStream.range(0, 40).forEach(number -> enqueue.apply(number).await());
    ring.lose(0);
    List<String> sent = new ArrayList<>();
    mails.work((mail, _) -> sent.add(mail), 4);
    ring.await(() -> sent.size() >= 40, LIMIT);

    assertThat(sent).isEqualTo(upTo(40));
  }

  @Test
  void effectsWaitForAFullTopicThroughAFailoverAndThenRefuseCommits() {
    client
        .topics()
        .setRetention("events", Retention.DEFAULT.backlog(1_024, Retention.DEFAULT.whenFull()))
        .await();
    events.join("slow", (_, _) -> {}, GroupOptions.DEFAULT).await().leave().await();
    IntStream.range(0, 40).forEach(number -> count(number).await());
    ring.crash(0);
    ring.run(Duration.ofSeconds(30));
    ring.restart(0);
    ring.run(Duration.ofSeconds(30));

    assertThat(published()).hasSizeLessThan(40);
    assertThat(
            IntStream.range(0, 3)
                .mapToObj(node -> ring.node(node).health().await().actions().toString()))
        .anyMatch(line ->
            line.contains("wait for the topic 'events'") && line.contains("[effects-waiting]"));
    String large = "x".repeat(100_000);
    Runnable publishLarge =
        () ->
            store
                .transact(tx -> {
                  tx.put("large", "x");
                  tx.publish(events, large);
                })
                .await();
    publishLarge.run();
    publishLarge.run();
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(publishLarge::run)
        .withMessageContaining("wait to send their messages");

    client.topics().setRetention("events", Retention.DEFAULT).await();
    ring.run(Duration.ofMinutes(1));
    assertThat(published()).filteredOn(text -> !text.equals(large)).isEqualTo(upTo(40));
    assertThat(published()).hasSize(42);
    assertThat(IntStream.range(0, 3).mapToObj(node -> ring.node(node).health().await().actions()))
        .allMatch(List::isEmpty);
  }

  @Test
  void refusesTooManyAndTooLargeEffects() {
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(store.transact(tx -> upTo(65).forEach(text -> tx.publish(events, text)))::await)
        .withMessageContaining("more than 64 messages and tasks");
    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(store.transact(tx -> tx.enqueue(mails, "x".repeat(200_000)))::await)
        .matches(failure -> failure.kind() == KringleException.Kind.TOO_LARGE);

    store.transact(tx -> upTo(64).forEach(text -> tx.publish(events, text))).await();
    ring.run(Duration.ofSeconds(10));
    assertThat(published()).isEqualTo(upTo(64));
  }
}
