package io.kringle.samples;

import static io.kringle.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupMembership;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleTopic;
import io.kringle.StoreChange;
import io.kringle.StoreWatch;
import io.kringle.SubscribeOptions;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.TopicSubscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the guides' examples of groups, durable subscriptions, anycast and watches. */
@Tag("integration")
class MessagingGuidesTest {
  private static Kringle node;

  private final List<String> seen = new CopyOnWriteArrayList<>();

  record Order(String id) {}

  @BeforeAll
  static void start() {
    node = Kringle.builder().startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private void bill(Order order) {
    seen.add(order.id());
  }

  private void show(String text) {
    seen.add(text);
  }

  @Test
  void aNewGroupStartsWithTheNextMessage() {
    node.topics().topic("orders", Order.class).publish(new Order("16")).await();

    KringleTopic<Order> orders = node.topics().topic("orders", Order.class);
    GroupMembership member =
        orders.join("billing", (order, message) -> bill(order), GroupOptions.DEFAULT).await();
    orders.publish(new Order("17")).await();

    await().until(() -> seen.contains("17"));
    member.close();
    assertThat(seen).containsExactly("17");
  }

  @Test
  void twoMembersOnOneNodeHandleMessagesInParallel() {
    KringleTopic<Order> parcels = node.topics().topic("parcels", Order.class);
    CompletableFuture<Void> release = new CompletableFuture<>();
    BiConsumer<Order, TopicMessage> pack =
        (order, message) -> {
          seen.add(order.id() + " in delivery " + message.delivery());
          release.join();
        };
    parcels.join("packing", pack, GroupOptions.DEFAULT).await();
    parcels.join("packing", pack, GroupOptions.DEFAULT).await();

    parcels.publish(new Order("1")).await();
    parcels.publish(new Order("2")).await();

    await().until(() -> seen.size() >= 2);
    release.complete(null);
    assertThat(seen).contains("1 in delivery 1", "2 in delivery 1");
  }

  @Test
  void aDurableSubscriptionStartsWithTheOldestMessage() {
    node.topics().publish("news", "early").await();

    SubscribeOptions options =
        SubscribeOptions.DEFAULT.durable("archive").from(new SubscribeOptions.Start.Oldest());
    TopicSubscription archive =
        node.topics().subscribe("news", message -> show(message.text()), options).await();

    await().until(() -> seen.contains("early"));
    archive.close();
  }

  @Test
  void aSubscriberAcceptsAnAnycast() {
    TopicHandler baker =
        new TopicHandler() {
          @Override
          public void received(TopicMessage message) {}

          @Override
          public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
            return CompletableFuture.completedFuture(Optional.of("done".getBytes(UTF_8)));
          }
        };
    node.topics().subscribe("jobs", baker).await();
    byte[] reply =
        node.topics().anycast("jobs", "knead".getBytes(UTF_8), Duration.ofSeconds(30)).await();

    assertThat(reply).asString(UTF_8).isEqualTo("done");
  }

  @Test
  void aWatchDeliversTheCurrentValue() {
    node.store().put("greeting", "hello").await();
    Optional<String> greeting = node.store().get("greeting").await().text();

    StoreWatch watch =
        node.store()
            .watch(
                "greeting",
                change -> {
                  if (change instanceof StoreChange.Entry entry) {
                    show(entry.value().map(bytes -> new String(bytes, UTF_8)).orElse("no value"));
                  }
                })
            .await();

    await().until(() -> seen.contains(greeting.orElseThrow()));
    watch.close();
  }
}
