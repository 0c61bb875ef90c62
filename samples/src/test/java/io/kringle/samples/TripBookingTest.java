package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.SagaState;
import io.kringle.samples.TripBooking.Agency;
import io.kringle.samples.TripBooking.Trip;
import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that flights and hotels agree despite a crash and a network partition. */
@Tag("long")
class TripBookingTest {
  @Test
  void everyTravellerGetsBothBookingsOrNeither() {
    Agency airline = new Agency("Atlantis");
    Agency hotels = new Agency("Rome");
    Duration limit = Duration.ofMinutes(2);
    try (SimulatedRing<TripBooking> ring =
        SimulatedRing.builder()
            .nodes(4)
            .seed(3)
            .service(node -> new TripBooking(node, airline, hotels, mail -> {}))
            .start()) {
      List<Trip> trips =
          IntStream.range(0, 30)
              .mapToObj(i -> new Trip("traveller " + i, i % 3 == 0 ? "Rome" : "Oslo"))
              .toList();
      for (int i = 0; i < trips.size(); i++) {
        var _ = ring.service(i % 2).start(trips.get(i).traveller(), trips.get(i));
        ring.run(Duration.ofMillis(20));
        if (i == 10) {
          ring.crash(3);
        } else if (i == 20) {
          ring.cut(2, 0);
        }
      }
      ring.run(Duration.ofSeconds(15));
      ring.restart(3);
      ring.heal();
      ring.await(ring::isWhole, limit);

      for (Trip trip : trips) {
        assertThat(ring.service(0).book(trip.traveller(), trip).state())
            .isEqualTo(trip.city().equals("Rome") ? SagaState.COMPENSATED : SagaState.COMPLETED);
      }
      assertThat(airline.bookings()).hasSize(20).isEqualTo(hotels.bookings());
    }
  }
}
