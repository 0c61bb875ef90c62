package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleService;
import java.time.Duration;

/** A sample service that charges each order once, even if the caller repeats the request. */
public final class PaymentService {

  /** The request: an amount to charge. */
  public record Order(int price) {}

  /** The response: proof of payment. */
  public record Receipt(String customer, int price) {}

  private PaymentService() {}

  /** Starts a ring of one node and submits the same order twice. */
  public static void main(String... arguments) {
    try (Kringle node = Kringle.builder().startAndWait()) {
      KringleService<Order, Receipt> payments =
          node.services().service("payments", Order.class, Receipt.class);
      payments
          .deduplicated(Duration.ofHours(24))
          .handle((order, call) -> charge(call.key(), order.price()));

      for (int i = 0; i < 2; i++) {
        Receipt receipt =
            payments
                .call(
                    "ann",
                    new Order(12),
                    CallOptions.timeout(Duration.ofSeconds(5)).idempotencyKey("order 17"))
                .await();
        System.out.println(receipt);
      }
    }
  }

  private static Receipt charge(String customer, int price) {
    System.out.println("charging " + customer);
    return new Receipt(customer, price);
  }
}
