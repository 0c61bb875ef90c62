package io.kringle.samples.shop;

import io.kringle.Kringle;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP interface of the sample shop. */
@RestController
class ShopController {
  private final Kringle node;
  private final Prices prices;
  private final Orders orders;

  ShopController(Kringle node, Prices prices, Orders orders) {
    this.node = node;
    this.prices = prices;
    this.orders = orders;
  }

  @GetMapping("/prices/{product}")
  Prices.Price price(@PathVariable("product") String product) {
    return prices.of(product);
  }

  @DeleteMapping("/prices")
  void recalculatePrices() {
    prices.recalculate();
  }

  @PostMapping("/orders")
  void place(@RequestBody Orders.Order order) {
    orders.place(order);
  }

  @GetMapping("/shipped/{id}")
  ResponseEntity<String> shipped(@PathVariable("id") String id) {
    return ResponseEntity.of(node.store().get("shipped/" + id).await().text());
  }
}
