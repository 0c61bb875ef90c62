package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.KringleService;
import io.kringle.TransactionalMap;
import io.kringle.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unknown fields follow the value that was read, and never another. */
@Tag("long")
final class UnknownFieldRuleTest {
  private static final String ANN = "{'name':'Ann','passport':'A'}";
  private static final String BOB = "{'name':'Bob','passport':'B'}";
  private static final String CY = "{'name':'Cy'}";

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Passenger(String name) {}

  sealed interface Flight {}

  record Open(Passenger left, Passenger right) implements Flight {}

  record Closed(Passenger left, Passenger right) implements Flight {}

  record Waiting(List<Passenger> queue, Map<String, Passenger> seats) implements Flight {}

  /** The functions that turn a value into its next version. */
  enum Change {
    MAP_UPDATE,
    TRANSACTION_UPDATE,
    ENTITY,
    SERVICE
  }

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start();
  private final Kringle node = ring.node(0);
  private final KringleMap<Passenger> seats = node.store().map("seats", Passenger.class);
  private int changes;

  @AfterEach
  void stop() {
    ring.close();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, Duration.ofMinutes(1));
  }

  private void store(String key, String json) {
    get(node.store().put(key, json.replace('\'', '"')));
  }

  private String stored(String key) {
    return get(node.store().get(key)).text().orElseThrow().replace('"', '\'');
  }

  @ParameterizedTest
  @ValueSource(strings = {BOB, CY})
  void valuesThatSwapTheirKeysTakeTheirFieldsAlong(String other) {
    store("seats/1", ANN);
    store("seats/2", other);

    get(
        node.store()
            .transact(
                tx -> {
                  TransactionalMap<Passenger> map = tx.map(seats);
                  Passenger second = map.get("2").orElseThrow();
                  map.put("2", map.get("1").orElseThrow());
                  map.put("1", second);
                }));
    assertThat(List.of(stored("seats/1"), stored("seats/2"))).containsExactly(other, ANN);

    Passenger first = get(seats.get("1")).orElseThrow();
    Passenger second = get(seats.get("2")).orElseThrow();
    get(seats.update("1", old -> Update.set(second)));
    get(seats.update("2", old -> Update.set(first)));
    assertThat(List.of(stored("seats/1"), stored("seats/2"))).containsExactly(ANN, other);
  }

  @Test
  void aPutInheritsNothing() {
    store("seats/1", ANN);
    get(
        node.store()
            .transact(
                tx -> {
                  tx.map(seats).get("1");
                  tx.map(seats).put("1", new Passenger("Cy"));
                }));
    assertThat(stored("seats/1")).isEqualTo(CY);
  }

  private static String open(String left, String right) {
    return "{'@type':'Open','left':" + left + ",'right':" + right + ",'gate':7}";
  }

  private static String waiting(String queue, String seats) {
    return "{'@type':'Waiting','queue':[" + queue + "],'seats':{" + seats + "}}";
  }

  @ParameterizedTest
  @EnumSource
  void objectsThatMoveWithinAValueTakeTheirFieldsAlong(Change how) {
    UnaryOperator<Flight> swap =
        old -> new Open(/* left= */ ((Open) old).right(), /* right= */ ((Open) old).left());
    assertThat(changed(how, open(ANN, BOB), swap)).isEqualTo(open(BOB, ANN));
    assertThat(changed(how, open(ANN, CY), swap)).isEqualTo(open(CY, ANN));
    String namesake = "{'name':'Ann','passport':'B'}";
    assertThat(changed(how, open(ANN, namesake), swap)).isEqualTo(open(namesake, ANN));
    assertThat(changed(how, open(ANN, BOB), o -> new Open(new Passenger("Cy"), ((Open) o).left())))
        .isEqualTo(open(CY, ANN));
  }

  @ParameterizedTest
  @EnumSource
  void objectsThatAreMovedByMutationTakeTheirFieldsAlong(Change how) {
    UnaryOperator<Flight> board =
        old -> {
          Waiting flight = (Waiting) old;
          flight.queue().add(flight.seats().put("1/A", flight.queue().remove(0)));
          flight.seats().put("2", new Passenger("Bobby"));
          return flight;
        };
    assertThat(changed(how, waiting(CY + "," + BOB, "'1/A':" + ANN + ",'2':" + BOB), board))
        .isEqualTo(waiting(BOB + "," + ANN, "'1/A':" + CY + ",'2':" + BOB.replace("Bob", "Bobby")));
  }

  @ParameterizedTest
  @EnumSource
  void anObjectThatWasReadElsewhereInheritsNothing(Change how) {
    store("others/1", waiting(CY + "," + BOB, ""));
    Flight other = get(node.store().map("others", Flight.class).get("1")).orElseThrow();
    List<Passenger> queue = new ArrayList<>(((Waiting) other).queue());

    assertThat(changed(how, open(ANN, ANN), old -> new Open(queue.get(0), queue.get(1))))
        .isEqualTo(open(CY, BOB));
  }

  @ParameterizedTest
  @EnumSource(names = "SERVICE", mode = EnumSource.Mode.EXCLUDE)
  void theNextVersionKeepsTheFieldsAlsoIfItHasAnotherClass(Change how) {
    UnaryOperator<Flight> close = old -> new Closed(new Passenger("Anne"), ((Open) old).right());
    assertThat(changed(how, open(ANN, BOB), close))
        .isEqualTo(open(ANN.replace("Ann", "Anne"), BOB).replace("Open", "Closed"));
  }

  /** Returns the JSON after an instance that knows only the classes above has changed it. */
  private String changed(Change how, String json, UnaryOperator<Flight> change) {
    String name = "flights" + changes++;
    String key = how == Change.ENTITY ? "entity." + name + "/k" : name + "/k";
    KringleMap<Flight> flights = node.store().map(name, Flight.class);
    store(key, json);
    CompletionStage<?> done =
        switch (how) {
          case MAP_UPDATE -> flights.update("k", old -> Update.set(change.apply(old.get())));
          case TRANSACTION_UPDATE ->
              node.store()
                  .transact(
                      tx ->
                          tx.map(flights).update("k", old -> Update.set(change.apply(old.get()))));
          case ENTITY -> {
            EntityType<String, String> type = EntityType.of(name, String.class, String.class);
            Flight initial = new Open(null, null);
            node.entities()
                .register(
                    DurableEntity.of(
                        type, Flight.class, initial, (old, c, e) -> e.persist(change.apply(old))));
            yield node.entities().of(type).ref("k").tell("change");
          }
          case SERVICE -> {
            KringleService<Flight, Flight> service =
                node.services().service(name, Flight.class, Flight.class);
            service.handle(change);
            yield service
                .call("k", get(flights.get("k")).orElseThrow(), CallOptions.timeout("10s"))
                .thenCompose(response -> flights.put("k", response));
          }
        };
    get(done);
    return stored(key);
  }
}
