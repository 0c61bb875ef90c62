package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.EntityEffect;
import io.kringle.EntityRef;
import io.kringle.Kringle;
import io.kringle.samples.ShoppingCart.Add;
import io.kringle.samples.ShoppingCart.Cart;
import io.kringle.samples.ShoppingCart.CheckOut;
import io.kringle.samples.ShoppingCart.Command;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a durable entity as a function, and on a simulated ring. */
class ShoppingCartTest {
  @Test
  void addingStoresTheItem() {
    EntityEffect<Cart, Command, Cart> effect =
        ShoppingCart.handle(new Cart(List.of()), new Add("kringle"), EntityEffect.none("ann"));

    assertThat(effect.newState()).contains(new Cart(List.of("kringle")));
  }

  @Test
  @Tag("integration")
  void aRepeatedCheckOutGetsTheFirstReply() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(3).seed(1).beforeJoin(Auction::register).start()) {
      Kringle node = ring.node(0);
      EntityRef<Command, Cart> cart = node.entities().of(ShoppingCart.TYPE).ref("ann");
      cart.tell(new Add("kringle")).await();
      assertThat(node.store().map(ShoppingCart.TYPE.mapName(), Cart.class).count("").await())
          .isOne();

      CallOptions once = CallOptions.timeout(Duration.ofSeconds(5)).idempotencyKey("order-17");
      Cart ordered = cart.ask(new CheckOut(), once).await();

      assertThat(ordered.items()).containsExactly("kringle");
      assertThat(cart.ask(new CheckOut(), once).await()).isEqualTo(ordered);
      assertThat(cart.ask(new CheckOut()).await().items()).isEmpty();
    }
  }
}
