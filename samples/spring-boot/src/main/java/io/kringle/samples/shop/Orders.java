package io.kringle.samples.shop;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleTopic;
import io.kringle.spring.KringleHandlers;
import org.springframework.stereotype.Service;

/**
 * Accepts the sample shop's orders on any application instance, and ships each order on one of
 * them.
 */
@Service
class Orders implements KringleHandlers {
  record Order(String id, String product) {}

  private final KringleQueue<Order> queue;

  Orders(Kringle node) {
    queue = node.tasks().queue("orders", Order.class);
  }

  @Override
  public void register(Kringle node) {
    queue.work(order -> node.store().put("shipped/" + order.id(), order.product()).await());
  }

  @Override
  public void afterJoin(Kringle node) {
    KringleTopic<Order> paid = node.topics().topic("paid", Order.class);
    paid.join("shop", (order, message) -> place(order), GroupOptions.DEFAULT).await();
  }

  void place(Order order) {
    queue.enqueue(order).await();
  }
}
