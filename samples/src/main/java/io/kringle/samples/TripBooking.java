package io.kringle.samples;

import io.kringle.Kringle;
import io.kringle.KringleFuture;
import io.kringle.KringleSaga;
import io.kringle.NonRetryableException;
import io.kringle.SagaStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Books a flight and a hotel as a saga: a traveller gets both, or neither. */
public final class TripBooking {
  private final KringleSaga<Trip> trips;

  /** The input of the saga. */
  public record Trip(String traveller, String city) {}

  /** An external system that takes bookings under idempotency keys. */
  public static final class Agency {
    private final String soldOut;
    private final Map<String, String> bookings = new HashMap<>();
    private final Set<String> cancelled = new HashSet<>();

    /** Creates an agency that has nothing left in one city. */
    public Agency(String soldOut) {
      this.soldOut = soldOut;
    }

    /** Books once for each key, and returns the confirmation. */
    public synchronized String book(String key, Trip trip) {
      if (cancelled.contains(key)) {
        throw new NonRetryableException("the booking was cancelled");
      }
      if (trip.city().equals(soldOut)) {
        throw new NonRetryableException(trip.city() + " is sold out");
      }
      return bookings.computeIfAbsent(key, _ -> trip.traveller() + "@" + trip.city());
    }

    /** Cancels the booking with this key, even if it has not arrived yet. */
    public synchronized void cancel(String key) {
      cancelled.add(key);
      bookings.remove(key);
    }

    /** Returns the confirmations of the current bookings. */
    public synchronized List<String> bookings() {
      return bookings.values().stream().sorted().toList();
    }
  }

  /** Defines the saga on a node; {@code mail} sends the confirmation. */
  public TripBooking(Kringle node, Agency airline, Agency hotels, Consumer<String> mail) {
    node.sagas()
        .define("trip", Trip.class)
        .stepWithResult("flight", (trip, saga) -> airline.book(saga.idempotencyKey(), trip))
        .compensate((trip, saga) -> airline.cancel(saga.stepKey()))
        .step("hotel", (trip, saga) -> hotels.book(saga.idempotencyKey(), trip))
        .maxAttempts(5)
        .timeout(Duration.ofSeconds(30))
        .compensate((trip, saga) -> hotels.cancel(saga.stepKey()))
        .step(
            "mail",
            (trip, saga) -> mail.accept("Your ticket: " + saga.result("flight", String.class)))
        .register();
    trips = node.sagas().saga("trip", Trip.class);
  }

  /** Starts to book a trip without waiting. The result is false if the id is already in use. */
  public KringleFuture<Boolean> start(String id, Trip trip) {
    return trips.start(id, trip);
  }

  /** Books a trip and waits for the outcome. Repeating the call with the same id books no more. */
  public SagaStatus book(String id, Trip trip) {
    trips.start(id, trip).await();
    return trips.outcome(id, Duration.ofMinutes(1)).await();
  }

  /** Starts a ring of one node, and books one trip that succeeds and one that is undone. */
  public static void main(String... arguments) {
    Agency airline = new Agency("Atlantis");
    try (Kringle node = Kringle.builder().startAndWait()) {
      TripBooking booking = new TripBooking(node, airline, new Agency("Rome"), System.out::println);
      System.out.println(booking.book("1", new Trip("ann", "Oslo")).state());
      SagaStatus undone = booking.book("2", new Trip("bob", "Rome"));
      System.out.println(undone.state() + ": " + undone.failure());
      System.out.println("flights: " + airline.bookings());
    }
  }
}
