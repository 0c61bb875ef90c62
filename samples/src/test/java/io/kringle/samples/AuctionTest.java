package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.EntityRef;
import io.kringle.Kringle;
import io.kringle.samples.Auction.Bid;
import io.kringle.samples.Auction.Command;
import io.kringle.samples.Auction.Lot;
import io.kringle.samples.Auction.Open;
import io.kringle.samples.Auction.Phase;
import io.kringle.samples.ShoppingCart.Cart;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that an auction keeps its bids and its deadline when its nodes crash. */
class AuctionTest {
  @Test
  void theHighestBidderGetsTheLotAlthoughItsNodesCrash() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(5).seed(1).beforeJoin(Auction::register).start()) {
      int client = ring.addClient();
      ring.joined(client).await();
      Kringle node = ring.node(client);
      EntityRef<Command, Lot> lot = node.entities().of(Auction.TYPE).ref("vase");
      lot.tell(new Open(Duration.ofMinutes(1))).await();
      lot.tell(new Bid("ann", 10)).await();

      ring.crash(host(ring, node));
      assertThat(lot.ask(new Bid("eve", 9)).await().highest()).contains(new Bid("ann", 10));
      lot.tell(new Bid("bob", 12)).await();
      ring.run(Duration.ofSeconds(45));
      assertThat(cart(node, "bob")).isEmpty();

      ring.crash(host(ring, node));
      ring.run(Duration.ofSeconds(30));
      assertThat(cart(node, "bob")).contains(new Cart(List.of("vase")));
      assertThat(cart(node, "ann")).isEmpty();
      assertThat(lot.ask(new Bid("ann", 20)).await())
          .isEqualTo(new Lot(Phase.CLOSED, Optional.of(new Bid("bob", 12))));
    }
  }

  private static int host(SimulatedRing<Kringle> ring, Kringle node) {
    String record = Auction.TYPE.storePrefix() + "vase";
    String leader = node.locate(record).await().replica().leader().orElseThrow();
    return IntStream.range(0, ring.size())
        .filter(index -> ring.isUp(index) && ring.node(index).id().equals(leader))
        .findFirst()
        .orElseThrow();
  }

  private static Optional<Cart> cart(Kringle node, String customer) {
    return node.store().map(ShoppingCart.TYPE.mapName(), Cart.class).get(customer).await();
  }
}
