package io.kringle.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.SubscribeOptions;
import io.kringle.TopicMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages and timers of an entity inherit the headers of its command. */
final class EntityHeadersTest extends HeadersRing {
  private static final int ITEMS = 300;
  private static final EntityType<String, String> RELAY =
      EntityType.of("relay", String.class, String.class);

  @Test
  void whatAnEntitySendsInheritsTheHeadersOfItsCommand() {
    Map<String, Headers> seen = new ConcurrentHashMap<>();
    app.entities()
        .register(
            DurableEntity.of(
                RELAY,
                String.class,
                "",
                (state, command, effect) -> {
                  seen.put(command, effect.headers());
                  return switch (command) {
                    case "start" ->
                        effect
                            .send(RELAY, "other", "message")
                            .startTimer("t", Duration.ofSeconds(1), "timer")
                            .enqueue("mails", String.class, "task");
                    case "message" ->
                        effect
                            .withHeaders(Headers.of("own", "1"))
                            .publish("news", String.class, "news");
                    default -> effect;
                  };
                }));
    app.tasks()
        .queue("mails", String.class)
        .work((body, task) -> seen.put(body, task.headers()), 1);
    app.topics()
        .topic("news", String.class)
        .subscribe((body, message) -> seen.put(body, message.headers()), SubscribeOptions.DEFAULT)
        .await();
    app.entities()
        .of(RELAY)
        .ref("one")
        .tell("start", EntityRef.DEFAULT_OPTIONS.headers(HEADERS))
        .await();
    assertThat(app.entities().backlog("relay", "one").await().timers().get(0).command())
        .asString(UTF_8)
        .isEqualTo("\"timer\"");
    ring.await(() -> seen.size() == 5, MINUTE);

    assertThat(seen)
        .containsOnly(
            entry("start", HEADERS),
            entry("message", HEADERS),
            entry("task", HEADERS),
            entry("timer", HEADERS.inNewTrace()),
            entry("news", Headers.orderingKey("other").with("own", "1")));
  }

  /** Registers a type whose command "start" has an effect of many items of each kind. */
  private void registerFanOut(Kringle host, List<Headers> messages, List<Headers> timers) {
    host.entities()
        .register(
            DurableEntity.of(
                RELAY,
                String.class,
                "",
                (state, command, effect) -> {
                  if (!command.equals("start")) {
                    if (command.equals("forward")) {
                      return effect.send(RELAY, "fan", "start");
                    }
                    (command.equals("timer") ? timers : messages).add(effect.headers());
                    return effect;
                  }
                  EntityEffect<String, String, String> all = effect;
                  for (int i = 0; i < ITEMS; i++) {
                    all =
                        all.send(RELAY, "k" + i % 3, "message")
                            .publish("news", String.class, "")
                            .startTimer("t" + i, MINUTE, "timer");
                  }
                  return all;
                }));
  }

  private static Headers inherited(TopicMessage message) {
    assertThat(message.orderingKey()).isPresent();
    return message.headers().without(Headers.ORDERING_KEY);
  }

  private void tell(String key, String command, Headers headers) {
    app.entities()
        .of(RELAY)
        .ref(key)
        .tell(command, EntityRef.DEFAULT_OPTIONS.headers(headers))
        .await();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("integration")
  void theLargestHeadersReachAllItemsOfALargeEffectThatAMessageCauses(boolean isHostedByClient) {
    List<TopicMessage> news = subscribe("news");
    List<Headers> messages = new CopyOnWriteArrayList<>();
    List<Headers> timers = new CopyOnWriteArrayList<>();
    if (isHostedByClient) {
      registerFanOut(app, messages, timers);
    } else {
      IntStream.range(0, 3).forEach(node -> registerFanOut(ring.node(node), messages, timers));
    }

    tell("one", "forward", FULL);
    ring.run(MINUTE.multipliedBy(2));

    assertThat(news).extracting(EntityHeadersTest::inherited).hasSize(ITEMS).containsOnly(FULL);
    assertThat(messages).hasSize(ITEMS).containsOnly(FULL);
    assertThat(timers).hasSize(ITEMS).containsOnly(FULL.inNewTrace());
  }

  @Test
  @Tag("integration")
  void eachEffectKeepsItsOwnHeadersAndBaggageThroughARestart() {
    List<TopicMessage> news = subscribe("news");
    List<Headers> timers = new CopyOnWriteArrayList<>();
    registerFanOut(app, new CopyOnWriteArrayList<>(), timers);
    Headers heavy = HEADERS.with("baggage", "k=" + "v".repeat(4_000));

    tell("one", "start", FULL);
    tell("one", "start", heavy);
    assertThat(news).hasSizeLessThan(2 * ITEMS);
    restartServers();
    ring.run(MINUTE.multipliedBy(2));

    assertThat(news).hasSize(2 * ITEMS);
    assertThat(news.subList(0, ITEMS)).extracting(EntityHeadersTest::inherited).containsOnly(FULL);
    assertThat(news.subList(ITEMS, 2 * ITEMS))
        .extracting(EntityHeadersTest::inherited)
        .containsOnly(heavy);
    assertThat(timers).hasSize(ITEMS).containsOnly(heavy.inNewTrace());
  }
}
