package io.kringle.samples;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.SubscribeOptions;
import java.util.function.Consumer;

/** An order passes two processes. Neither has any code for tracing; each only has a registry. */
public final class TracedOrders {
  private static final EntityType<String, Long> STOCK =
      EntityType.of("stock", String.class, Long.class);

  private TracedOrders() {}

  /** Hosts the service that takes orders. */
  public static void shop(Kringle shop) {
    shop.services()
        .service("checkout", String.class, String.class)
        .handle(order -> {
          shop.store()
              .transact(transaction -> transaction.put("orders/" + order, "placed"))
              .await();
          shop.topics()
              .topic("orders", String.class)
              .publish(order, Headers.of("tenant", "acme"))
              .await();
          return "thank you";
        });
  }

  /** Ships the orders; the printer may fail. */
  public static void warehouse(Kringle warehouse, Consumer<String> printer) {
    warehouse
        .entities()
        .register(
            DurableEntity.of(
                STOCK,
                Long.class,
                100L,
                (count, order, effect) -> effect.persist(count - 1).reply(count - 1)));
    GroupOptions options = GroupOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());

    KringleQueue<String> parcels = warehouse.tasks().queue("parcels", String.class);
    parcels.work(order -> {
      printer.accept(order);
      warehouse.entities().of(STOCK).ref("kringles").ask(order).await();
    });
    warehouse
        .topics()
        .topic("orders", String.class)
        .join("shipping", (order, message) -> parcels.enqueue(order).await(), options)
        .await();
  }
}
