package io.kringle;

import java.util.List;

/**
 * Runs sagas: series of steps that either all take effect, or are undone by their compensations.
 *
 * <pre>{@code
 * record Trip(String traveller) {}
 * node.sagas().define("trip", Trip.class)
 *     .step("flight", (trip, saga) -> System.out.println("book " + saga.idempotencyKey()))
 *     .compensate((trip, saga) -> System.out.println("cancel " + saga.stepKey()))
 *     .step("mail", (trip, saga) -> System.out.println("confirm to " + trip.traveller()))
 *     .register();
 * KringleSaga<Trip> trips = node.sagas().saga("trip", Trip.class);
 * trips.start("trip-17", new Trip("Ada")).await();
 * SagaState end = trips.outcome("trip-17", Duration.ofMinutes(1)).await().state();
 * }</pre>
 *
 * <p>A saga's progress is replicated, and its steps run as tasks on any node that defines them, so
 * a saga survives the loss of any node. A step may therefore run more than once; see {@link
 * SagaContext#idempotencyKey}. Sagas are not isolated: others see the effects of a step before the
 * saga ends. Thread-safe.
 */
public interface KringleSagas {
  /** The maximum length of a saga's name, and of its id, in bytes of UTF-8. */
  int MAX_NAME_BYTES = 256;

  /** The maximum number of steps of a saga. */
  int MAX_STEPS = 32;

  /** The maximum size of a saga's serialized input, in bytes. */
  int MAX_INPUT_BYTES = 64 << 10;

  /** The maximum size of a step's serialized result, in bytes. */
  int MAX_RESULT_BYTES = 16 << 10;

  /**
   * Begins to declare the steps that this node runs for the sagas of a name.
   *
   * @param type the type of the input; {@code byte[]} is passed through
   * @throws IllegalArgumentException if the name is empty or too long
   */
  <T> SagaDefinition<T> define(String name, Class<T> type);

  /** Returns a handle that starts and inspects sagas. This node need not define them. */
  <T> KringleSaga<T> saga(String name, Class<T> type);

  /**
   * Returns the sorted names of the unfinished and retained sagas. Each node reports up to 200 of
   * the names that it leads; a name may be missing during an election. Fails with {@code
   * UNAVAILABLE} if a key range has lost most of its replicas. In a ring of more than 100 nodes,
   * the names may be as old as the {@linkplain MemberList#pollInterval poll interval}.
   */
  KringleFuture<List<String>> names();
}
