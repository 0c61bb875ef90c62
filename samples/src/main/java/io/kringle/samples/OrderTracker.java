package io.kringle.samples;

import io.kringle.GroupOptions;
import io.kringle.IndexField;
import io.kringle.IndexQuery;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleQueue;
import io.kringle.KringleStore;
import io.kringle.KringleTopic;
import io.kringle.MapPage;
import io.kringle.ServiceException;
import io.kringle.TaskOptions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * An order service in which an order, its indexes and its event change in one commit. Consumers get
 * the events of each order in the order of its changes, however many instances run.
 */
public final class OrderTracker {
  private final KringleStore store;
  private final KringleMap<Order> orders;
  private final KringleTopic<Changed> events;
  private final KringleQueue<Receipt> mails;

  /** The state of an order. */
  public enum Status {
    PLACED,
    PAID
  }

  /** A stored order. */
  public record Order(String id, String customer, Instant placedAt, Status status) {}

  /** The event of an order's change. */
  public record Changed(String id, Status status) {}

  /** The task of mailing a receipt. */
  public record Receipt(String id) {}

  /** Declares the indexes, which every instance may do at each start. */
  public OrderTracker(Kringle kringle) {
    store = kringle.store();
    events = kringle.topics().topic("order-events", Changed.class);
    mails = kringle.tasks().queue("mails", Receipt.class);
    orders = store.map("orders", Order.class);
    orders.index("by-customer", IndexField.text("customer"), IndexField.time("placedAt")).await();
    orders.index("by-status", IndexField.text("status"), IndexField.time("placedAt")).await();
  }

  /** Stores a new order. Repeating it changes nothing. */
  public void place(String id, String customer, Instant time) {
    store
        .transact(tx -> {
          if (tx.map(orders).get(id).isEmpty()) {
            tx.map(orders).put(id, new Order(id, customer, time, Status.PLACED));
            tx.publish(events, id, new Changed(id, Status.PLACED));
          }
        })
        .await();
  }

  /** Marks an order as paid. Repeating it changes nothing. */
  public void pay(String id) {
    store
        .transact(tx -> {
          Order order =
              tx.map(orders).get(id).orElseThrow(() -> new ServiceException("no-such-order"));
          if (order.status() == Status.PLACED) {
            tx.map(orders).put(id, new Order(id, order.customer(), order.placedAt(), Status.PAID));
            tx.publish(events, id, new Changed(id, Status.PAID));
            tx.enqueue(mails, new Receipt(id), TaskOptions.DEFAULT.lane(order.customer()));
          }
        })
        .await();
  }

  /** Returns a page of a customer's orders, newest first. */
  public MapPage<Order> history(String customer, Optional<String> cursor) {
    IndexQuery newest = IndexQuery.on("by-customer").equalTo(customer).descending().limit(20);
    return orders.query(newest.after(cursor)).await();
  }

  /** Counts the orders that were placed before a time, and are not paid. */
  public long overdue(Instant deadline) {
    return orders
        .count(IndexQuery.on("by-status").equalTo(Status.PLACED).lessThan(deadline))
        .await();
  }

  /** Starts a ring of one node with two consumers, and pays one of two orders. */
  public static void main(String... arguments) throws InterruptedException {
    try (Kringle node = Kringle.builder().startAndWait()) {
      OrderTracker shop = new OrderTracker(node);
      BlockingQueue<Status> seen = new LinkedBlockingQueue<>();
      for (int instance = 0; instance < 2; instance++) {
        shop.events
            .join(
                "shipping",
                (event, _) -> {
                  if (event.id().equals("1")) {
                    seen.add(event.status());
                  }
                },
                GroupOptions.DEFAULT)
            .await();
      }
      BlockingQueue<Receipt> mailed = new LinkedBlockingQueue<>();
      shop.mails.work(mailed::add);

      Instant noon = Instant.parse("2027-01-10T12:00:00Z");
      shop.place("1", "ann", noon);
      shop.place("2", "ann", noon.plusSeconds(60));
      shop.pay("1");

      shop.history("ann", Optional.empty())
          .entries()
          .forEach(entry ->
              System.out.println(entry.key() + " is " + entry.value().orElseThrow().status()));
      System.out.println("overdue: " + shop.overdue(noon.plusSeconds(3_600)));
      System.out.println("events of 1: " + List.of(seen.take(), seen.take()));
      System.out.println("mailed " + mailed.take());
    }
  }
}
