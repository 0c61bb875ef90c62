package io.kringle.samples;

import io.kringle.CallOptions;
import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import java.time.Duration;

/**
 * A sample service that issues unique ticket numbers (1, 2, 3, …) to a queue of customers. The node
 * that owns the queue name issues the numbers and stores the last one, so the next owner continues
 * the sequence. A number is skipped if its response is lost.
 */
public final class TicketService {
  private final Kringle node;
  private final KringleService<String, Integer> tickets;

  /** Registers the service on a node. */
  public TicketService(Kringle node) {
    this.node = node;
    tickets = node.services().service("tickets", String.class, Integer.class);
    tickets.handle(this::increment);
  }

  /** Requests the next number from the node that owns the queue name. */
  public KringleFuture<Integer> next(String queue) {
    return tickets.call(queue, queue, CallOptions.timeout(Duration.ofSeconds(10)));
  }

  private int increment(String queue) {
    return Math.toIntExact(node.store().map("tickets", Long.class).increment(queue, 1).await());
  }

  /** Requests three numbers for the queue named by the first argument. */
  public static void main(String[] arguments) {
    String queue = arguments.length > 0 ? arguments[0] : "bakery";
    try (Kringle first = Kringle.builder().startAndWait();
        Kringle second = Kringle.builder().seeds(first.endpoint()).startAndWait()) {
      TicketService here = new TicketService(first);
      TicketService there = new TicketService(second);
      System.out.println(here.next(queue).await());
      System.out.println(there.next(queue).await());
      System.out.println(here.next(queue).await());
    }
  }
}
