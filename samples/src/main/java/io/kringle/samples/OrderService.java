package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleClock;
import io.kringle.KringleException;
import io.kringle.KringleMap;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.KringleService;
import io.kringle.KringleTopic;
import io.kringle.NonRetryableException;
import io.kringle.RetryPolicy;
import io.kringle.SagaStatus;
import io.kringle.Schedule;
import io.kringle.ServiceException;
import io.kringle.TaskOptions;
import io.kringle.Update;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Takes orders, reserves their stock and ships them. The code blocks with {@code await()}, and runs
 * unchanged on real nodes and in a simulated ring.
 *
 * <p>A node can fail between any two steps. A saga therefore reserves the stock and stores the
 * order, and releases the stock if the order cannot be stored. Stock and orders agree even if the
 * customer gives up. Every step is idempotent by the order's id, because it may be repeated.
 */
public final class OrderService {
  /** The code of the error for an order that could not be stored, and was undone. */
  public static final String CANCELLED = "cancelled";

  private static final int MAX_CALLS = 20;
  private static final int MAX_STEP_ATTEMPTS = 30;
  private static final RetryPolicy BACKOFF =
      RetryPolicy.exponential(Duration.ofSeconds(1), Duration.ofSeconds(10));

  private final KringleClock clock;
  private final Consumer<Order> carrier;
  private final Stock stock;
  private final KringleMap<Order> orders;
  private final KringleMap<Long> counters;
  private final KringleTopic<Order> shipped;
  private final KringleQueue<String> shipments;
  private final KringleQueue<String> sweeps;
  private final KringleSaga<Request> sagas;
  private final KringleService<Request, Order> service;

  /** A customer's order. The customer chooses a unique id. */
  public record Request(String id, String item, int quantity) {
    /** Validates the quantity. */
    public Request {
      if (quantity < 1) {
        throw new IllegalArgumentException("quantity must be at least 1, was " + quantity);
      }
    }
  }

  /**
   * A stored order.
   *
   * @param number unique, but a repeated step leaves a gap; 0 if the order was cancelled
   */
  public record Order(Request request, long number, Instant placedAt, Optional<Instant> shippedAt) {

    private boolean needsShipping() {
      return number > 0 && shippedAt.isEmpty();
    }

    private Update<Order> ship(Instant time) {
      return shippedAt.isPresent()
          ? Update.none()
          : Update.set(new Order(request, number, placedAt, Optional.of(time)));
    }
  }

  /**
   * Registers the service and its workers on a node.
   *
   * @param carrier ships an order, or throws. After a failure it may get the same order again
   */
  public OrderService(Kringle node, Consumer<Order> carrier) {
    this.carrier = carrier;
    clock = node.clock();
    stock = new Stock(node);
    orders = node.store().map("orders", Order.class);
    counters = node.store().map("counters", Long.class);
    shipped = node.topics().topic("shipped", Order.class);
    shipments = node.tasks().queue("shipments", String.class);
    sweeps = node.tasks().queue("sweeps", String.class);
    sagas = node.sagas().saga("order", Request.class);
    service = node.services().service("place-order", Request.class, Order.class);

    node.sagas()
        .define("order", Request.class)
        .step("reserve", (order, saga) -> stock.reserve(order.id(), order.item(), order.quantity()))
        .maxAttempts(MAX_STEP_ATTEMPTS)
        .retryPolicy(BACKOFF)
        .compensate((order, saga) -> stock.release(order.id(), order.item()))
        .step("store", (order, saga) -> store(order))
        .maxAttempts(MAX_STEP_ATTEMPTS)
        .retryPolicy(BACKOFF)
        .compensate((order, saga) -> cancel(order))
        .register();
    service.handle(this::accept);
    shipments.work(this::ship);
    sweeps.work(task -> enqueueUnshipped());
  }

  /** Sets the retry policy and the schedule. Any node may call this, any number of times. */
  public void configure() {
    shipments.retryPolicy(BACKOFF).await();
    sweeps.schedules().put("unshipped", Schedule.every(Duration.ofMinutes(5)), "all").await();
  }

  /** Returns the stock. */
  public Stock stock() {
    return stock;
  }

  /** Returns the topic on which each order is published once when it has been shipped. */
  public KringleTopic<Order> shipped() {
    return shipped;
  }

  /**
   * Places an order, and retries while the ring cannot answer.
   *
   * @throws ServiceException with the code {@link Stock#OUT_OF_STOCK} or {@link #CANCELLED}
   * @throws KringleException if the outcome is still unknown; repeat the same request later
   */
  public Order place(Request request) {
    for (int calls = 1; ; calls++) {
      try {
        return service.call(request.id(), request, CallOptions.timeout("10s")).await();
      } catch (KringleException failure) {
        if (failure instanceof ServiceException || calls == MAX_CALLS) {
          throw failure;
        }
        clock.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private Order accept(Request request) {
    sagas.start(request.id(), request).await();
    SagaStatus saga = sagas.outcome(request.id(), Duration.ofSeconds(8)).await();
    if (saga.failure().endsWith(Stock.OUT_OF_STOCK)) {
      int available = stock.level(request.item()).available();
      throw new ServiceException(Stock.OUT_OF_STOCK, new Stock.Shortage(request.item(), available));
    }
    return orders
        .get(request.id())
        .await()
        .filter(order -> order.number() > 0)
        .orElseThrow(() -> new ServiceException(CANCELLED));
  }

  private void store(Request request) {
    long number = counters.increment("orders", 1).await();
    if (putIfAbsent(request, number).needsShipping()) {
      enqueueShipment(request.id());
    }
  }

  /**
   * Takes the order's id, so that a late attempt to store the order has no effect. An order that
   * was stored after all keeps its stock and is shipped; its saga is stuck for an operator to see.
   */
  private void cancel(Request request) {
    if (putIfAbsent(request, 0).number() > 0) {
      throw new NonRetryableException(
          "the order is stored and will be shipped; do not release its stock");
    }
  }

  private Order putIfAbsent(Request request, long number) {
    orders
        .putIfAbsent(request.id(), new Order(request, number, clock.now(), Optional.empty()))
        .await();
    return orders.get(request.id()).await().orElseThrow();
  }

  private void enqueueShipment(String id) {
    shipments.enqueue(id, TaskOptions.DEFAULT.unique(id).maxAttempts(5).timeout("30s")).await();
  }

  /** Marks the order last, so that the sweep finds every order with a step left to do. */
  private void ship(String id) {
    Order order = orders.get(id).await().orElseThrow();
    if (order.needsShipping()) {
      carrier.accept(order);
      shipped.publishOnce(id, order).await();
      orders.update(id, stored -> stored.orElseThrow().ship(clock.now())).await();
    }
  }

  /** Finds the orders whose shipment was never enqueued, or has used up its attempts. */
  private void enqueueUnshipped() {
    orders
        .forEach(entry -> {
          if (entry.value().orElseThrow().needsShipping()) {
            enqueueShipment(entry.key());
          }
        })
        .await();
  }

  /** Starts a ring of one node, and orders more kringles than it has. */
  public static void main(String... arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      OrderService shop = new OrderService(node, order -> {});
      shop.configure();
      shop.stock().create("kringle", 3);
      CompletableFuture<Order> first = new CompletableFuture<>();
      shop.shipped().subscribe(first::complete).await();

      shop.place(new Request("ann-1", "kringle", 2));
      System.out.println("shipped order " + first.join().number());
      try {
        shop.place(new Request("bob-1", "kringle", 2));
      } catch (ServiceException error) {
        System.out.println(error.code() + ": " + error.body(Stock.Shortage.class));
      }
    }
  }
}
