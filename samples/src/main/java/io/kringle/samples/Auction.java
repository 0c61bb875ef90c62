package io.kringle.samples;

import io.kringle.DurableEntity;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Kringle;
import java.time.Duration;
import java.util.Optional;

/**
 * A sample durable entity (a persistent actor) for each lot of an auction. At its deadline, the lot
 * goes into the {@link ShoppingCart} of the highest bidder. {@link AuctionDemo} runs it.
 */
public final class Auction {
  /** The key is the name of the lot. */
  public static final EntityType<Command, Lot> TYPE =
      EntityType.of("auction", Command.class, Lot.class);

  /** The definition, for the processes that host auctions. */
  public static final DurableEntity<Lot, Command, Lot> ENTITY =
      DurableEntity.of(TYPE, Lot.class, new Lot(Phase.NEW, Optional.empty()), Auction::handle);

  private Auction() {}

  /** The phases of an auction, in order. */
  public enum Phase {
    NEW,
    OPEN,
    CLOSED
  }

  /** The state, which is also the reply. */
  public record Lot(Phase phase, Optional<Bid> highest) {}

  /** A command to an auction. */
  public sealed interface Command {}

  /** Opens a new auction for a time. */
  public record Open(Duration length) implements Command {}

  /** A bid, which counts if the auction is open and no bid is as high. */
  public record Bid(String bidder, long amount) implements Command {}

  /** Ends the auction. */
  public record Close() implements Command {}

  /** Makes a member or a client host auctions and carts. */
  public static void register(Kringle host) {
    host.entities().register(ENTITY);
    host.entities().register(ShoppingCart.ENTITY);
  }

  static EntityEffect<Lot, Command, Lot> handle(
      Lot lot, Command command, EntityEffect<Lot, Command, Lot> effect) {
    if (lot.phase() == Phase.NEW && command instanceof Open open) {
      Lot opened = new Lot(Phase.OPEN, Optional.empty());
      return effect
          .persist(opened)
          .startTimer("deadline", open.length(), new Close())
          .reply(opened);
    }
    if (lot.phase() == Phase.OPEN && command instanceof Bid bid && isHighest(bid, lot)) {
      Lot raised = new Lot(Phase.OPEN, Optional.of(bid));
      return effect.persist(raised).reply(raised);
    }
    if (lot.phase() == Phase.OPEN && command instanceof Close) {
      return close(lot, effect);
    }
    return effect.reply(lot);
  }

  private static boolean isHighest(Bid bid, Lot lot) {
    // A name that cannot be the key of a cart must fail its bid, and not the deadline.
    EntityType.checkKey(bid.bidder());
    return bid.amount() > lot.highest().map(Bid::amount).orElse(0L);
  }

  private static EntityEffect<Lot, Command, Lot> close(
      Lot lot, EntityEffect<Lot, Command, Lot> effect) {
    Lot closed = new Lot(Phase.CLOSED, lot.highest());
    EntityEffect<Lot, Command, Lot> ended = effect.persist(closed).reply(closed);
    return lot.highest()
        .map(won -> ended.send(ShoppingCart.TYPE, won.bidder(), new ShoppingCart.Add(effect.key())))
        .map(
            sold -> sold.enqueue("invoices", Lot.class, closed).publish("sales", Lot.class, closed))
        .orElse(ended);
  }
}
