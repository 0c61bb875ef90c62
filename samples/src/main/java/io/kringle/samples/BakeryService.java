package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import java.time.Duration;

/**
 * A sample that shows a service with typed requests and responses. One node handles all orders of a
 * table.
 */
public final class BakeryService {
  private static final int PRICE = 4;

  /** The request: the order of a table. */
  public record Order(int loaves) {}

  /** The response: the amount to pay. */
  public record Receipt(String table, int price) {}

  private BakeryService() {}

  private static void handleOrders(Kringle node) {
    KringleService<Order, Receipt> orders =
        node.services().service("orders", Order.class, Receipt.class);
    orders.handle((order, call) -> new Receipt(call.key(), order.loaves() * PRICE));
  }

  /** Starts a ring of one node and orders three loaves. */
  public static void main(String... arguments) {
    try (Kringle node = Kringle.builder().beforeJoin(BakeryService::handleOrders).startAndWait()) {
      KringleService<Order, Receipt> orders =
          node.services().service("orders", Order.class, Receipt.class);
      Receipt receipt =
          orders.call("table 4", new Order(3), CallOptions.timeout(Duration.ofSeconds(5))).await();
      System.out.println(receipt);
    }
  }
}
