package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.Kringle;
import io.kringle.KringleMap;
import io.kringle.MapEntry;
import io.kringle.TransactionalMap;
import io.kringle.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A modified copy keeps the unknown fields of its own source. */
@Isolated("it collects garbage")
final class ModifiedCopyTest {
  private static final String ANN = "{'name':'Ann','meal':'fish','passport':'A'}";
  private static final String BOB = "{'name':'Bob','meal':'fish','passport':'B'}";

  record Passenger(String name, String meal) {
    Passenger withMeal(String other) {
      return new Passenger(name, other);
    }
  }

  record Flight(String code, List<Passenger> passengers) {}

  record Row(Passenger left, Passenger right) {}

  record Account(long balance) {}

  record Seat(int number, int passenger) {}

  private final SimulatedRing<Kringle> ring = SimulatedRing.builder().nodes(1).start();
  private final Kringle node = ring.node(0);

  @AfterEach
  void stop() {
    ring.close();
  }

  @Test
  void aCopyKeepsTheFieldsOfItsSource() {
    assertThat(after(ANN, BOB, Passenger.class, map -> map.put("1", at(map, "1").withMeal("soup"))))
        .containsExactly(ANN.replace("fish", "soup"), BOB);
  }

  @Test
  void copiesThatSwapTheirKeysTakeTheirFieldsAlong() {
    String cy = "{'name':'Cy','meal':'fish'}";
    for (String other : List.of(BOB, cy)) {
      Consumer<TransactionalMap<Passenger>> swap =
          map -> {
            Passenger second = at(map, "2");
            map.put("2", at(map, "1").withMeal("soup"));
            map.put("1", second.withMeal("soup"));
          };
      assertThat(after(ANN, other, Passenger.class, swap))
          .containsExactly(other.replace("fish", "soup"), ANN.replace("fish", "soup"));
    }
  }

  @Test
  void aValueOfNumbersContinuesThatOfItsKey() {
    Consumer<TransactionalMap<Account>> transfer =
        map -> {
          map.put("1", new Account(at(map, "1").balance() - 10));
          map.put("2", new Account(at(map, "2").balance() + 10));
        };
    assertThat(after("{'balance':20,'tier':1}", "{'balance':10,'tier':2}", Account.class, transfer))
        .containsExactly("{'balance':10,'tier':1}", "{'balance':20,'tier':2}");
  }

  @Test
  void aValueThatMixesTwoOthersIsRefused() {
    assertRefused(
        ANN, BOB, Passenger.class, map -> map.put("1", at(map, "1").withMeal(at(map, "2").meal())));
    assertRefused(
        "{'number':1,'passenger':7,'passport':'A'}",
        "{'number':2,'passenger':8,'passport':'B'}",
        Seat.class,
        map -> map.put("1", new Seat(at(map, "1").number(), at(map, "2").passenger())));
  }

  @Test
  void aValueThatOnlyResemblesTheReplacedOneIsRefusedUnlessThatIsDeleted() {
    Consumer<TransactionalMap<Passenger>> read = map -> map.get("1");
    Consumer<TransactionalMap<Passenger>> put = map -> map.put("1", new Passenger("Cy", "fish"));
    assertRefused(ANN, BOB, Passenger.class, read.andThen(put));
    assertThat(after(ANN, BOB, Passenger.class, read.andThen(m -> m.delete("1")).andThen(put)))
        .containsExactly("{'name':'Cy','meal':'fish'}", BOB);
  }

  @Test
  void nothingIsRefusedWithoutUnknownFields() {
    String ann = "{'name':'Ann','meal':'fish'}";
    String bob = "{'name':'Bob','meal':'soup'}";
    Consumer<TransactionalMap<Passenger>> mix =
        map -> map.put("1", at(map, "1").withMeal(at(map, "2").meal()));
    assertThat(after(ann, bob, Passenger.class, mix))
        .containsExactly(ann.replace("fish", "soup"), bob);
  }

  @Test
  void aCopyThatIsPutBackKeepsItsFields() {
    KringleMap<Passenger> map = mapOf(ANN, BOB, Passenger.class);
    Passenger ann = get(map.get("1")).orElseThrow().withMeal("soup");
    Passenger bob = get(map.get("2")).orElseThrow().withMeal("soup");
    get(map.put("1", ann));
    get(map.putAll(Map.of("2", bob)));
    assertThat(stored()).containsExactly(ANN.replace("fish", "soup"), BOB.replace("fish", "soup"));
  }

  @Test
  void aPutOfAnotherValueInheritsNothing() {
    KringleMap<Passenger> map = mapOf(ANN, BOB, Passenger.class);
    MapEntry<Passenger> ann = get(map.getEntry("1"));
    get(map.get("2"));
    get(map.put("2", new Passenger("Cy", ann.value().orElseThrow().meal())));
    get(map.putIfVersion("1", new Passenger("Di", "fish"), ann.version()));
    assertThat(stored())
        .containsExactly("{'name':'Di','meal':'fish'}", "{'name':'Cy','meal':'fish'}");
  }

  @Test
  void aValueOfNumbersContinuesOnlyTheVersionThatItsPutExpects() {
    KringleMap<Account> map =
        mapOf("{'balance':20,'tier':1}", "{'balance':10,'tier':2}", Account.class);
    MapEntry<Account> first = get(map.getEntry("1"));
    get(map.get("2"));
    get(
        map.putIfVersion(
            "1", new Account(first.value().orElseThrow().balance() + 1), first.version()));
    get(map.put("2", new Account(0)));
    assertThat(stored()).containsExactly("{'balance':21,'tier':1}", "{'balance':0}");
  }

  @Test
  void aValueOfNumbersKeepsItsFieldsHoweverManyReadsComeBetween() {
    String large = "{'balance':10,'note':'%s'}".formatted("x".repeat(600_000));
    KringleMap<Account> map = mapOf("{'balance':20,'tier':1}", large, Account.class);
    MapEntry<Account> first = get(map.getEntry("1"));
    Account next = new Account(first.value().orElseThrow().balance() + 1);
    get(map.get("2"));

    get(map.putIfVersion("1", next, first.version()));

    assertThat(stored().get(0)).isEqualTo("{'balance':21,'tier':1}");
  }

  @Test
  void aValueThatBorrowsAPartInheritsOnlyIfItsSourceHasLeft() {
    Consumer<TransactionalMap<Passenger>> borrow =
        map -> map.put("2", new Passenger("Cy", at(map, "1").meal()));
    Consumer<TransactionalMap<Passenger>> change =
        map -> map.update("1", old -> Update.set(old.orElseThrow().withMeal("soup")));
    String cy = "{'name':'Cy','meal':'fish'}";

    assertThat(after(ANN, BOB, Passenger.class, borrow)).containsExactly(ANN, cy);
    assertThat(after(ANN, BOB, Passenger.class, borrow.andThen(change)))
        .containsExactly(ANN.replace("fish", "soup"), cy);
    assertRefused(ANN, BOB, Passenger.class, borrow.andThen(map -> map.get("2")));
    Consumer<TransactionalMap<Passenger>> move =
        map -> {
          map.put("2", at(map, "1").withMeal("soup"));
          map.put("1", new Passenger("Di", "none"));
        };
    assertThat(after(ANN, BOB, Passenger.class, move))
        .containsExactly("{'name':'Di','meal':'none'}", ANN.replace("fish", "soup"));
  }

  @Test
  void aPutThatMixesTwoValuesIsRefusedOutsideATransactionToo() {
    for (String other : List.of(BOB, "{'name':'Bob','meal':'fish'}")) {
      KringleMap<Passenger> map = mapOf(ANN, other, Passenger.class);
      Passenger ann = get(map.get("1")).orElseThrow();
      Passenger mixed = new Passenger(get(map.get("2")).orElseThrow().name(), ann.meal());

      assertThatThrownBy(() -> get(map.put("1", mixed)))
          .hasMessageContaining("change the value with update");
      assertThat(stored()).containsExactly(ANN, other);
    }
  }

  @Test
  void anUpdateThatReturnsACopyOfAnotherValueIsRefused() {
    KringleMap<Passenger> map = mapOf(ANN, BOB, Passenger.class);
    Passenger bob = get(map.get("2")).orElseThrow().withMeal("soup");
    Consumer<TransactionalMap<Passenger>> inTransaction =
        each -> {
          Passenger other = at(each, "2").withMeal("soup");
          each.update("1", old -> Update.set(other));
        };

    assertThatThrownBy(() -> get(map.update("1", old -> Update.set(bob))))
        .hasMessageContaining("move the copy with put");
    assertThatThrownBy(() -> get(node.store().transact(tx -> inTransaction.accept(tx.map(map)))))
        .hasMessageContaining("move the copy with put");
    assertThat(stored()).containsExactly(ANN, BOB);
  }

  @Test
  void copiesOfTheElementsOfAListKeepTheirFields() {
    String flight = "{'code':'X','passengers':[%s,%s],'gate':7}";
    UnaryOperator<Flight> change =
        old ->
            new Flight(
                old.code(),
                List.of(old.passengers().get(1).withMeal("soup"), new Passenger("Cy", "fish")));
    KringleMap<Flight> map =
        mapOf(flight.formatted(ANN, BOB), flight.formatted(ANN, BOB), Flight.class);
    get(map.update("1", old -> Update.set(change.apply(old.orElseThrow()))));
    Flight copy = change.apply(get(map.get("2")).orElseThrow());
    // The source of a copy may have been collected.
    System.gc();
    get(map.put("2", copy));
    assertThat(stored())
        .containsOnly(flight.formatted(BOB.replace("fish", "soup"), "{'name':'Cy','meal':'fish'}"));
  }

  @Test
  void copiesThatMoveWithinAValueTakeTheirFieldsAlong() {
    String row = "{'left':%s,'right':%s}";
    KringleMap<Row> map = mapOf(row.formatted(ANN, BOB), row.formatted(ANN, BOB), Row.class);
    UnaryOperator<Row> swap =
        old ->
            new Row(
                /* left= */ old.right().withMeal("soup"), /* right= */ old.left().withMeal("soup"));
    UnaryOperator<Row> shift =
        old -> new Row(new Passenger("Cy", "soup"), old.left().withMeal("soup"));
    get(map.update("1", old -> Update.set(swap.apply(old.orElseThrow()))));
    get(map.update("2", old -> Update.set(shift.apply(old.orElseThrow()))));
    assertThat(stored())
        .containsExactly(
            row.formatted(BOB, ANN).replace("fish", "soup"),
            row.formatted("{'name':'Cy','meal':'fish'}", ANN).replace("fish", "soup"));
  }

  private <V> KringleMap<V> mapOf(String first, String second, Class<V> type) {
    get(node.store().put("m/1", first.replace('\'', '"')));
    get(node.store().put("m/2", second.replace('\'', '"')));
    return node.store().map("m", type);
  }

  private static <V> V at(TransactionalMap<V> map, String key) {
    return map.get(key).orElseThrow();
  }

  private <V> void assertRefused(
      String first, String second, Class<V> type, Consumer<TransactionalMap<V>> function) {
    assertThatThrownBy(() -> after(first, second, type, function))
        .hasMessageContaining("change the value with update");
    assertThat(stored()).containsExactly(first, second);
  }

  /** Stores two values, and returns them after a transaction. */
  private <V> List<String> after(
      String first, String second, Class<V> type, Consumer<TransactionalMap<V>> function) {
    KringleMap<V> map = mapOf(first, second, type);
    get(node.store().transact(tx -> function.accept(tx.map(map))));
    return stored();
  }

  private List<String> stored() {
    return List.of("m/1", "m/2").stream()
        .map(key -> get(node.store().get(key)).text().orElseThrow().replace('"', '\''))
        .toList();
  }

  private <T> T get(CompletionStage<T> stage) {
    return ring.get(stage, Duration.ofMinutes(1));
  }
}
