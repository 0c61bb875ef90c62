package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleQueue;
import io.kringle.KringleService;
import io.kringle.KringleTopic;
import io.kringle.Schedule;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.Update;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A typed value reads back equal on every path of the Java API. */
final class TypedValuesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  record Order(BigDecimal total, ZonedDateTime due, Optional<Instant> paid, Duration grace) {
    Order withTotal(String amount) {
      return new Order(new BigDecimal(amount), due, paid, grace);
    }
  }

  private static final Order ORDER =
      new Order(
          new BigDecimal("100.00"),
          ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Berlin]"),
          Optional.of(Instant.ofEpochSecond(1, 1)),
          Duration.ofMinutes(90));

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start();
  private final Kringle node = ring.node(0);
  private final List<Order> received = new ArrayList<>();

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, MINUTE);
  }

  @Test
  void theStoreKeepsAValueThroughPutAndUpdate() {
    KringleMap<Order> orders = node.store().map("orders", Order.class);
    get(orders.put("order", ORDER.withTotal("100.0")));
    assertThat(
            get(orders.update("order", old -> Update.set(old.orElseThrow().withTotal("100.00"))))
                .entry()
                .value())
        .contains(ORDER);
    assertThat(get(orders.get("order"))).contains(ORDER);
  }

  @Test
  void aNullValueThrowsAndLeavesTheKeyReadable() {
    KringleMap<Order> orders = node.store().map("orders", Order.class);
    get(orders.put("order", ORDER));
    assertThatNullPointerException().isThrownBy(() -> orders.put("order", null));
    assertThatNullPointerException().isThrownBy(() -> orders.put("order", null, MINUTE));
    assertThatNullPointerException().isThrownBy(() -> orders.putIfAbsent("order", null));
    assertThatNullPointerException().isThrownBy(() -> orders.putIfVersion("order", null, 1));
    assertThat(get(orders.get("order"))).contains(ORDER);
  }

  @Test
  @Tag("integration")
  void topicsAndServicesKeepAValue() {
    KringleTopic<Order> topic = node.topics().topic("orders", Order.class);
    get(topic.subscribe((order, message) -> received.add(order), SubscribeOptions.DEFAULT));
    get(topic.publish(ORDER));
    ring.await(() -> !received.isEmpty(), MINUTE);
    assertThat(received).containsExactly(ORDER);

    KringleService<Order, Order> echo = node.services().service("echo", Order.class, Order.class);
    echo.handle((order, call) -> order);
    assertThat(get(echo.call("key", ORDER, CallOptions.timeout("1s")))).isEqualTo(ORDER);
  }

  @Test
  @Tag("integration")
  void tasksTheirResultsAndSchedulesKeepAValue() {
    KringleQueue<Order> queue = node.tasks().queue("orders", Order.class);
    queue.workWithResult(
        (order, run) -> {
          received.add(order);
          return Optional.of(order);
        },
        1);
    String id = get(queue.enqueue(ORDER)).id();
    get(queue.schedules().put("often", Schedule.every("1m"), ORDER, TaskOptions.DEFAULT));
    ring.await(() -> received.size() == 2, MINUTE.multipliedBy(2));

    assertThat(received).containsExactly(ORDER, ORDER);
    assertThat(get(queue.find(id)).orElseThrow().result())
        .contains(
            "{\"total\":100.00,\"due\":\"2026-10-25T02:30:00+01:00[Europe/Berlin]\","
                + "\"paid\":\"1970-01-01T00:00:01.000000001Z\",\"grace\":\"PT1H30M\"}");
  }
}
