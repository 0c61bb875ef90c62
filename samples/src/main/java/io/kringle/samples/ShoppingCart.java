package io.kringle.samples;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A sample durable entity (a persistent actor) for each customer's shopping cart. */
public final class ShoppingCart {
  /** The name, the commands and the reply, which callers need. */
  public static final EntityType<Command, Cart> TYPE =
      EntityType.of("cart", Command.class, Cart.class);

  /** The type, the initial state and the handler, which members register. */
  public static final DurableEntity<Cart, Command, Cart> ENTITY =
      DurableEntity.of(TYPE, Cart.class, new Cart(List.of()), ShoppingCart::handle);

  private ShoppingCart() {}

  /** The state, which is also the reply. */
  public record Cart(List<String> items) {
    Cart with(String item) {
      List<String> more = new ArrayList<>(items);
      more.add(item);
      return new Cart(more);
    }
  }

  /** A command to a cart. */
  public sealed interface Command {}

  /** Adds an item. */
  public record Add(String item) implements Command {}

  /** Empties the cart, and replies with what it held. */
  public record CheckOut() implements Command {}

  static EntityEffect<Cart, Command, Cart> handle(
      Cart cart, Command command, EntityEffect<Cart, Command, Cart> effect) {
    if (command instanceof Add add) {
      Cart next = cart.with(add.item());
      return effect.persist(next).reply(next);
    }
    return effect.delete().reply(cart);
  }

  /** Starts a ring of one node, fills a cart and checks it out. */
  public static void main(String... arguments) {
    try (Kringle node =
        Kringle.builder().beforeJoin(member -> member.entities().register(ENTITY)).startAndWait()) {
      EntityRef<Command, Cart> cart = node.entities().of(TYPE).ref("ann");
      cart.tell(new Add("kringle")).await();
      System.out.println(cart.ask(new Add("coffee")).await());
      KringleMap<Cart> carts = node.store().map(TYPE.mapName(), Cart.class);
      Optional<Cart> stored = carts.get("ann").await();
      System.out.println(stored.orElseThrow());
      System.out.println(cart.ask(new CheckOut()).await());
    }
  }
}
