package io.kringle.cli.demo;

import io.kringle.CacheOptions;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleCache;
import io.kringle.KringlePool;
import io.kringle.KringleQueue;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.Schedule;
import io.kringle.TaskOptions;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * An imaginary bakery that puts light traffic of every kind on a ring, so that the web console has
 * something to show. Some of its tasks and sagas fail on purpose. Failed requests are not retried:
 * the user is invited to kill nodes, and the console shows the failures.
 */
final class DemoShop implements AutoCloseable {
  private static final List<String> PASTRIES =
      List.of("kringle", "spandauer", "snegl", "tebirkes", "hindbaersnitte", "drommekage");
  private static final Duration TICK = Duration.ofMillis(100);
  private static final int TICKS_PER_ORDER = 15;
  private static final int MAX_TICKS_IN_FLIGHT = 50;
  private static final Duration ORDER_TTL = Duration.ofMinutes(10);
  private static final Duration PRICE_TTL = Duration.ofSeconds(10);
  private static final Duration LEASE_TTL = Duration.ofSeconds(10);

  private final Kringle node;
  private final KringleQueue<Order> receipts;
  private final KringleSaga<Order> checkouts;
  private final KringlePool ovens;
  private final KringleCache<Integer> prices;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final Semaphore inFlight = new Semaphore(MAX_TICKS_IN_FLIGHT);
  private final Random random = new Random(1);
  private long ticks;

  /** An order, whose number decides what goes wrong with it. */
  record Order(long number, String pastry, int quantity) {}

  DemoShop(Kringle node) {
    this.node = node;
    receipts = node.tasks().queue("receipts", Order.class);
    checkouts = node.sagas().saga("checkout", Order.class);
    ovens = node.leases().pool("ovens");
    prices = node.caches().cache("prices", Integer.class, CacheOptions.DEFAULT.withTtl(PRICE_TTL));
  }

  void open() {
    startWorkers();
    defineCheckout();
    for (String oven : List.of("oven-1", "oven-2", "oven-3")) {
      ovens.add(oven).await();
    }
    node.leases().tryAcquire("bookkeeper", LEASE_TTL).await();
    node.singletons().run("night-baker", 1, slot -> () -> {});
    node.topics().join("orders", "kitchen", message -> {}, GroupOptions.DEFAULT).await();
    var _ = clock.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void startWorkers() {
    receipts.work(order -> failIf(order.number() % 25 == 3, "the mailbox does not exist"));
    KringleQueue<String> reports = node.tasks().queue("reports", String.class);
    reports.work(report -> {});
    reports.schedules().put("sales", Schedule.every(Duration.ofSeconds(30)), "sales").await();
    KringleQueue<String> deliveries = node.tasks().queue("deliveries", String.class);
    for (String street : List.of("Nyhavn 17", "Istedgade 4", "Bredgade 60")) {
      deliveries.enqueue(street).await();
    }
  }

  private void defineCheckout() {
    node.sagas()
        .define("checkout", Order.class)
        .stepWithResult("reserve", (order, saga) -> "shelf " + order.number() % 9)
        .compensate((order, saga) -> failIf(order.number() == 7, "the shelf is locked"))
        .step("charge", (order, saga) -> failIf(order.number() % 7 == 0, "the card was declined"))
        .step("confirm", (order, saga) -> {})
        .register();
  }

  private static void failIf(boolean fails, String reason) {
    if (fails) {
      throw new NonRetryableException(reason);
    }
  }

  /** Skips its turn while the ring is slow, so that requests do not pile up. */
  private void tick() {
    if (!inFlight.tryAcquire()) {
      return;
    }
    String pastry = PASTRIES.get(random.nextInt(PASTRIES.size()));
    for (int views = random.nextInt(4); views > 0; views--) {
      node.store().get("shop/views/" + pastry);
    }
    prices.get(pastry, name -> 20 + name.length());
    node.store()
        .increment("shop/views/" + pastry, 1)
        .whenComplete((sum, failure) -> inFlight.release());
    if (++ticks % TICKS_PER_ORDER == 0) {
      place(new Order(ticks / TICKS_PER_ORDER, pastry, 1 + random.nextInt(6)));
    }
  }

  private void place(Order order) {
    String json =
        "{\"number\": %d, \"pastry\": \"%s\", \"quantity\": %d}"
            .formatted(order.number(), order.pastry(), order.quantity());
    node.store().put("shop/orders/" + order.number(), json, ORDER_TTL);
    node.topics().publish("orders", json);
    node.topics().publish("announcements", "Fresh from the oven: " + order.pastry());
    receipts.enqueue(order, TaskOptions.in(Duration.ofSeconds(order.quantity())));
    checkouts.start("order-" + order.number(), order);
    // Nobody renews this lease, so it ends by itself.
    ovens.acquireDetached("order-" + order.number(), Duration.ofSeconds(3), Duration.ZERO);
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
