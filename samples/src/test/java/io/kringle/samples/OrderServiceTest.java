package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.kringle.Kringle;
import io.kringle.KringleSaga;
import io.kringle.ServiceException;
import io.kringle.samples.OrderService.Order;
import io.kringle.samples.OrderService.Request;
import io.kringle.testing.SimulatedRing;
import io.kringle.testkit.TestSize;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the order service on five simulated nodes. */
@Tag("long")
class OrderServiceTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int STOCK = 100;
  private static final int CUSTOMERS = 3;
  private static final int ORDERS_PER_CUSTOMER = 20;

  private final List<Order> accepted = new ArrayList<>();
  private final List<Request> rejected = new ArrayList<>();
  private final List<Order> announced = new ArrayList<>();

  /** The ids of the orders that the carrier has taken. A failure can cause a duplicate. */
  private final List<String> parcels = new ArrayList<>();

  private boolean carrierIsDown;
  private int failedPickups;

  /** The ids of the nodes that are waiting for the carrier, once for each parcel. */
  private final List<String> loading = new ArrayList<>();

  private OrderService newShop(Kringle node) {
    return new OrderService(
        node,
        order -> {
          if (carrierIsDown) {
            failedPickups++;
            throw new IllegalStateException("the carrier does not answer");
          }
          loading.add(node.id());
          node.clock().sleep(SECOND);
          loading.remove(node.id());
          parcels.add(order.request().id());
        });
  }

  private SimulatedRing<OrderService> start(long seed) {
    SimulatedRing<OrderService> ring =
        SimulatedRing.builder().nodes(5).seed(seed).service(this::newShop).start();
    ring.run(MINUTE);
    ring.service(0).configure();
    ring.service(0).stock().create("kringle", STOCK);
    ring.service(1).shipped().subscribe(announced::add).await();
    return ring;
  }

  private static List<Order> storedOrders(Kringle node) {
    List<Order> stored = new ArrayList<>();
    node.store()
        .map("orders", Order.class)
        .forEach(entry -> stored.add(entry.value().orElseThrow()))
        .await();
    return stored;
  }

  /** Places one order after the other, in a handler of the given node. */
  private void startCustomer(SimulatedRing<OrderService> ring, int node) {
    Runnable customer =
        () -> {
          for (int i = 0; i < ORDERS_PER_CUSTOMER; i++) {
            Request request = new Request(node + "-" + i, "kringle", 1 + i % 3);
            try {
              accepted.add(ring.service(node).place(request));
            } catch (ServiceException outOfStock) {
              rejected.add(request);
            }
            ring.node(node).clock().sleep(SECOND);
          }
        };
    ring.node(node).clock().after(Duration.ZERO, customer);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestSize.of(1, 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noOrderIsLostOrDoubledByACrashAndAPartition(long seed) {
    try (SimulatedRing<OrderService> ring = start(seed)) {
      for (int node = 0; node < CUSTOMERS; node++) {
        startCustomer(ring, node);
      }
      ring.await(() -> loading.contains(ring.node(4).id()), MINUTE);
      ring.crash(4);
      ring.run(Duration.ofSeconds(5));
      ring.restart(4);
      ring.partition(List.of(0, 3), List.of(1, 2, 4));
      ring.run(MINUTE);
      assertThat(unanswered()).as("orders held up by the partition").isPositive();
      ring.heal();
      ring.await(() -> unanswered() == 0, Duration.ofMinutes(5));
      ring.run(Duration.ofMinutes(6));

      List<Request> requests = accepted.stream().map(Order::request).toList();
      List<Order> stored = storedOrders(ring.node(4));
      assertThat(stored).map(Order::request).containsExactlyInAnyOrderElementsOf(requests);
      assertThat(stored).map(Order::number).doesNotHaveDuplicates();
      assertThat(stored).allMatch(order -> order.shippedAt().isPresent());
      assertThat(announced).map(Order::request).containsExactlyInAnyOrderElementsOf(requests);

      Map<String, Integer> sold = new TreeMap<>();
      requests.forEach(request -> sold.put(request.id(), request.quantity()));
      Stock.Level level = ring.service(4).stock().level("kringle");
      assertThat(parcels).hasSameElementsAs(sold.keySet());
      assertThat(level.reserved()).isEqualTo(sold);
      assertThat(level.available() + requests.stream().mapToInt(Request::quantity).sum())
          .isEqualTo(STOCK);
      assertThat(rejected).isNotEmpty().allMatch(request -> request.quantity() > level.available());
    }
  }

  private int unanswered() {
    return CUSTOMERS * ORDERS_PER_CUSTOMER - accepted.size() - rejected.size();
  }

  @Test
  void aRepeatedOrderCountsOnceAndAShortageIsATypedError() {
    try (SimulatedRing<OrderService> ring = start(1)) {
      Instant noon = Instant.parse("2030-05-01T12:00:00Z");
      ring.timeOfDay(noon);
      Order order = ring.service(2).place(new Request("ann-1", "kringle", 60));
      assertThat(order.placedAt()).isBetween(noon, noon.plusSeconds(1));
      assertThat(ring.service(3).place(order.request()).number()).isEqualTo(order.number());

      assertThatExceptionOfType(ServiceException.class)
          .isThrownBy(() -> ring.service(4).place(new Request("bob-1", "kringle", 60)))
          .returns(Stock.OUT_OF_STOCK, ServiceException::code)
          .returns(new Stock.Shortage("kringle", 40), error -> error.body(Stock.Shortage.class));
    }
  }

  @Test
  void stockAndOrdersAgreeThoughTheCustomersNodeDiesInTheMiddleOfItsOrders() {
    try (SimulatedRing<OrderService> ring = start(2)) {
      KringleSaga<Request> sagas = ring.node(3).sagas().saga("order", Request.class);
      for (int i = 0; i < 10; i++) {
        var _ = sagas.start("ann-" + i, new Request("ann-" + i, "kringle", 3));
      }
      while (ring.service(0).stock().level("kringle").reserved().isEmpty()) {
        ring.run(Duration.ofMillis(1));
      }
      ring.crash(3);
      ring.run(MINUTE);

      List<String> ids =
          storedOrders(ring.node(0)).stream().map(order -> order.request().id()).toList();
      Stock.Level level = ring.service(0).stock().level("kringle");
      assertThat(level.reserved()).isNotEmpty().containsOnlyKeys(ids);
      assertThat(level.available()).isEqualTo(STOCK - 3 * ids.size());
    }
  }

  @Test
  void anOrderThatCannotBeStoredReleasesItsStock() {
    try (SimulatedRing<OrderService> ring = start(1)) {
      ring.node(0).store().map("counters", String.class).put("orders", "not a number").await();
      Request request = new Request("ann-1", "kringle", 60);
      ring.node(0).sagas().saga("order", Request.class).start(request.id(), request).await();
      ring.run(SECOND);
      assertThat(ring.service(0).stock().level("kringle").available()).isEqualTo(40);
      ring.run(Duration.ofMinutes(5));

      assertThatExceptionOfType(ServiceException.class)
          .isThrownBy(() -> ring.service(1).place(request))
          .returns(OrderService.CANCELLED, ServiceException::code);
      assertThat(ring.service(0).stock().level("kringle").available()).isEqualTo(STOCK);
      assertThat(parcels).isEmpty();
    }
  }

  @Test
  void theSweepShipsAnOrderThatUsedUpItsAttempts() {
    try (SimulatedRing<OrderService> ring = start(1)) {
      carrierIsDown = true;
      ring.service(2).place(new Request("ann-1", "kringle", 1));
      ring.run(MINUTE);
      carrierIsDown = false;
      ring.run(MINUTE);
      assertThat(failedPickups).isEqualTo(5);
      assertThat(parcels).isEmpty();

      ring.run(Duration.ofMinutes(5));
      assertThat(parcels).containsExactly("ann-1");
    }
  }
}
