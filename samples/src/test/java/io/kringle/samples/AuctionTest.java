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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that an auction keeps its bids and its deadline when its nodes crash. */
@Tag("long")
class AuctionTest {
  @Test
  void theHighestBidderGetsTheLotAlthoughItsNodesCrash() {
    try (SimulatedRing<Kringle> ring =
        SimulatedRing.builder().nodes(5).seed(1).beforeClientJoin(Auction::register).start()) {
      int application = ring.addClient();
      ring.addClient();
      lot(ring).tell(new Open(Duration.ofMinutes(1))).await();
      lot(ring).tell(new Bid("ann", 10)).await();

      ring.crash(host(ring));
      assertThat(lot(ring).ask(new Bid("eve", 9)).await().highest()).contains(new Bid("ann", 10));
      lot(ring).tell(new Bid("bob", 12)).await();
      ring.crash(application);
      ring.run(Duration.ofSeconds(45));
      assertThat(cart(ring, "bob")).isEmpty();

      ring.crash(host(ring));
      ring.run(Duration.ofSeconds(30));
      assertThat(cart(ring, "bob")).contains(new Cart(List.of("vase")));
      assertThat(cart(ring, "ann")).isEmpty();
      assertThat(survivor(ring).topics().describe("sales").await()).isPresent();
      assertThat(lot(ring).ask(new Bid("ann", 20)).await())
          .isEqualTo(new Lot(Phase.CLOSED, Optional.of(new Bid("bob", 12))));
    }
  }

  private static Kringle survivor(SimulatedRing<Kringle> ring) {
    return ring.node(IntStream.range(0, ring.size()).filter(ring::isUp).findFirst().orElseThrow());
  }

  private static EntityRef<Command, Lot> lot(SimulatedRing<Kringle> ring) {
    return survivor(ring).entities().of(Auction.TYPE).ref("vase");
  }

  private static int host(SimulatedRing<Kringle> ring) {
    String record = Auction.TYPE.storePrefix() + "vase";
    String leader = survivor(ring).locate(record).await().replica().leader().orElseThrow();
    return IntStream.range(0, ring.size())
        .filter(index -> ring.isUp(index) && ring.node(index).id().equals(leader))
        .findFirst()
        .orElseThrow();
  }

  private static Optional<Cart> cart(SimulatedRing<Kringle> ring, String customer) {
    return survivor(ring)
        .store()
        .map(ShoppingCart.TYPE.mapName(), Cart.class)
        .get(customer)
        .await();
  }
}
