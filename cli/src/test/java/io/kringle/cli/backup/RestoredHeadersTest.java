package io.kringle.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.NonRetryableException;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.TaskStatus;
import io.kringle.TopicMessage;
import io.kringle.testing.SimulatedRing;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Headers, times and failures are part of a backup. */
final class RestoredHeadersTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Headers HEADERS = Headers.of("tenant", "acme");

  private final SimulatedRing<Kringle> original =
      SimulatedRing.builder().nodes(2).withoutLogs().start();
  private final SimulatedRing<Kringle> restored =
      SimulatedRing.builder().nodes(3).seed(2).set("leases.recovery-delay", "5s").start();

  @AfterEach
  void checkInvariants() {
    original.close();
    restored.close();
  }

  @Test
  void messagesDeadLettersTasksAndSagasKeepTheirHeaders() throws IOException {
    Kringle before = original.node(0);
    before
        .topics()
        .join(
            "orders",
            "billing",
            message -> {
              throw new IllegalStateException("declined");
            },
            GroupOptions.DEFAULT.maxAttempts(1))
        .await();
    before.topics().publish("orders", new byte[0], HEADERS).await();
    KringleQueue<String> mails = before.tasks().queue("mails", String.class);
    mails.work(mail -> {
      throw new NonRetryableException("no mailbox");
    });
    String id = mails.enqueue("hello", TaskOptions.DEFAULT.headers(HEADERS)).await().id();
    before.sagas().saga("trip", String.class).start("t1", "Rome", HEADERS).await();
    original.run(Duration.ofSeconds(10));
    TopicMessage letter = before.topics().deadLetters("orders", "billing", 0).await().get(0);
    TaskStatus task = mails.find(id).await().orElseThrow();

    new SimulatedEndpoint(restored).restore(new SimulatedEndpoint(original).backup());

    Kringle after = restored.node(0);
    assertThat(after.topics().deadLetters("orders", "billing", 0).await())
        .singleElement()
        .returns(HEADERS, TopicMessage::headers)
        .returns(letter.time(), TopicMessage::time)
        .returns(letter.deadLetter(), TopicMessage::deadLetter);
    assertThat(after.tasks().queue("mails", String.class).find(id).await().orElseThrow())
        .returns(HEADERS, TaskStatus::headers)
        .returns(task.enqueued(), TaskStatus::enqueued)
        .returns(task.ended(), TaskStatus::ended)
        .returns(task.worker(), TaskStatus::worker);
    List<Headers> seen = new CopyOnWriteArrayList<>();
    after
        .sagas()
        .define("trip", String.class)
        .step("book", (input, step) -> seen.add(step.headers()))
        .register();
    after
        .topics()
        .subscribe(
            "orders",
            message -> seen.add(message.headers()),
            SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest()))
        .await();
    restored.await(() -> seen.size() == 2, MINUTE);
    assertThat(seen).containsOnly(HEADERS);
  }

  @Test
  @Tag("integration")
  void theOutboxAndTimersOfAnEntityKeepTheirHeaders() throws IOException {
    EntityType<String, String> sender = EntityType.of("sender", String.class, String.class);
    EntityType<String, String> receiver = EntityType.of("receiver", String.class, String.class);
    Kringle before = original.node(0);
    before
        .entities()
        .register(
            DurableEntity.of(
                sender,
                String.class,
                "",
                (state, command, effect) ->
                    effect.send(receiver, "r", "message").startTimer("t", MINUTE, "timer")));
    before
        .entities()
        .of(sender)
        .ref("s")
        .tell("", EntityRef.DEFAULT_OPTIONS.headers(HEADERS))
        .await();

    new SimulatedEndpoint(restored).restore(new SimulatedEndpoint(original).backup());

    Map<String, Headers> seen = new ConcurrentHashMap<>();
    for (EntityType<String, String> type : List.of(sender, receiver)) {
      restored
          .node(0)
          .entities()
          .register(
              DurableEntity.of(
                  type,
                  String.class,
                  "",
                  (state, command, effect) -> {
                    seen.put(command, effect.headers());
                    return effect;
                  }));
    }
    restored.await(() -> seen.size() == 2, MINUTE.multipliedBy(2));
    assertThat(seen.values()).containsOnly(HEADERS);
  }
}
