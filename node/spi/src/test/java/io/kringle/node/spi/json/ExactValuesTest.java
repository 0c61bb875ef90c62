package io.kringle.node.spi.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;

/** A value reads back equal, or is refused. */
final class ExactValuesTest {
  private static <T> T read(Class<T> type, String json) {
    return PayloadTypes.DEFAULT.of(type).read(json.replace('\'', '"').getBytes(UTF_8));
  }

  private static <T> String write(Class<T> type, T value) {
    return new String(PayloadTypes.DEFAULT.of(type).write(value), UTF_8).replace('"', '\'');
  }

  @ParameterizedTest
  @ValueSource(classes = {int.class, Long.class, short.class, BigInteger.class})
  void refusesAFractionAsAnInteger(Class<?> type) {
    assertThatThrownBy(() -> read(type, "2.9")).isInstanceOf(MalformedEntityException.class);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Instant.class,
        OffsetDateTime.class,
        ZonedDateTime.class,
        LocalDate.class,
        Duration.class,
        Date.class,
        Timestamp.class,
        Calendar.class,
        Month.class,
        DayOfWeek.class,
        Thread.State.class
      })
  void refusesANumberAsATimeOrAConstant(Class<?> type) {
    for (String json : List.of("1", "'1'", "1767323045000", "1.5")) {
      assertThatThrownBy(() -> read(type, json), json).isInstanceOf(MalformedEntityException.class);
    }
  }

  record Pair(
      Map.Entry<String, Integer> entry, @JsonFormat(shape = JsonFormat.Shape.NUMBER) Month month) {}

  @Test
  void readsANumberThatNeedsNoGuess() {
    Pair pair = new Pair(Map.entry("a", 3), Month.OCTOBER);

    assertThat(read(Pair.class, "{'entry':{'a':3.0},'month':9}")).isEqualTo(pair);
    assertThat(read(Pair.class, write(Pair.class, pair))).isEqualTo(pair);
  }

  @Test
  void refusesADoubleThatLacksDigitsOfItsValueAsALong() {
    assertThatThrownBy(() -> read(long.class, "1.152921504606847e+18"))
        .isInstanceOf(MalformedEntityException.class);
  }

  @Test
  void writesKeysThatOtherLanguagesReadOrRefusesThem() {
    assertThat(write(Object.class, Map.of(Duration.ofSeconds(-90), 1))).isEqualTo("{'-PT1M30S':1}");
    assertThatThrownBy(() -> write(Object.class, Map.of(1, "a", "1", "b")))
        .hasMessageContaining("same text");
  }

  record Document(JsonNode body) {}

  @Test
  void keepsTheDigitsOfATree() {
    String json = "{'body':{'balance':1234567890.123456789,'fees':[2.50,0.1]}}";

    assertThat(write(Document.class, read(Document.class, json))).isEqualTo(json);
    assertThat(read(JsonNode.class, "0.1").isDouble()).isTrue();
  }

  record Account(double balance, float fee, Date opened, int visits) {}

  @Test
  void aChangeLeavesTheDigitsOfOtherFields() {
    String stored =
        "{'balance':1234567890.123456789,'fee':2.50,'opened':'2026-01-02T03:04:05.123456Z','visits':0}";
    Account old = read(Account.class, stored);
    Account next = new Account(old.balance(), old.fee(), old.opened(), 1);

    assertThat(
            PayloadTypes.DEFAULT
                .of(Account.class)
                .rewrite(stored.replace('\'', '"').getBytes(UTF_8), next))
        .asString(UTF_8)
        .isEqualTo(stored.replace(":0}", ":1}").replace('\'', '"'));
  }

  record Bank(List<Account> accounts) {}

  @Test
  void aChangeInAListLeavesTheDigitsOfTheElementsOtherFields() {
    String stored =
        "{'accounts':[{'balance':1234567890.123456789,'fee':2.50,'opened':null,'visits':0}]}";
    Account old = read(Bank.class, stored).accounts().getFirst();
    Bank next = new Bank(List.of(new Account(old.balance(), old.fee(), null, 1)));

    assertThat(
            PayloadTypes.DEFAULT
                .of(Bank.class)
                .rewrite(stored.replace('\'', '"').getBytes(UTF_8), next))
        .asString(UTF_8)
        .isEqualTo(stored.replace(":0}", ":1}").replace('\'', '"'));
  }

  static class Animal {
    public int legs = 4;
  }

  static final class Dog extends Animal {
    public String breed = "pug";
  }

  static final class Cat extends Animal {
    @JsonIgnore public int naps;
  }

  record Home(
      Animal pet, List<Animal> herd, Map<String, List<Optional<Animal>>> barns, Object any) {}

  record Box<T>(T content) {}

  record Shipment(Box<Animal> box) {}

  @Test
  void refusesASubclassThatWouldLoseFields() {
    Dog dog = new Dog();
    for (Object value :
        List.of(
            new Home(dog, null, null, null),
            new Home(null, List.of(new Cat(), dog), null, null),
            new Home(null, null, Map.of("a", List.of(Optional.of(dog))), null),
            new Shipment(new Box<>(dog)))) {
      assertThatThrownBy(() -> PayloadTypes.DEFAULT.write(value))
          .hasMessageContainingAll("Dog", "Animal", "breed");
    }
    assertThatThrownBy(() -> write(Animal.class, dog)).hasMessageContaining("breed");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Truck.class))
  static class Vehicle {}

  static final class Truck extends Vehicle {
    public int axles = 3;
  }

  @Test
  void acceptsASubclassThatLosesNothing() {
    assertThat(write(Home.class, new Home(new Cat(), null, null, new Dog()))).contains("pug");
    assertThat(write(Dog.class, new Dog())).contains("pug");
    assertThat(read(Vehicle.class, write(Vehicle.class, new Truck()))).isInstanceOf(Truck.class);
  }

  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record OldNames(String firstName) {}

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonSerialize(using = NullSerializer.class)
  @interface Masked {}

  record OldCard(@Masked String number) {}

  record OldTree(ObjectNode tree) {}

  @Test
  void refusesJackson2ByName() {
    assertThatThrownBy(() -> read(OldNames.class, "{'first_name':'a'}"))
        .hasMessageContainingAll("OldNames", "tools.jackson.databind.annotation.JsonNaming");
    assertThatThrownBy(() -> write(OldNames.class, new OldNames("a")))
        .hasMessageContaining("JsonNaming");
    assertThatThrownBy(() -> write(OldCard.class, new OldCard("4111")))
        .hasMessageContainingAll("OldCard.number", "JsonSerialize");
    assertThatThrownBy(() -> write(Object.class, List.of(new OldCard("4111"))))
        .hasMessageContaining("JsonSerialize");
    assertThatThrownBy(() -> write(OldTree.class, new OldTree(null)))
        .hasMessageContaining("Jackson 2");
  }

  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  @tools.jackson.databind.annotation.JsonNaming(SnakeCaseStrategy.class)
  record BothNames(String firstName) {}

  @Test
  void followsJackson3sAnnotationBesideThatOfJackson2() {
    assertThat(write(BothNames.class, new BothNames("a"))).isEqualTo("{'first_name':'a'}");
  }
}
