package io.kringle.node.spi.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.kringle.TypeToken;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Sealed interfaces of records survive a round trip through the default codec. */
final class SealedTypesTest {
  private static final PayloadType<Payment> PAYMENTS = PayloadTypes.DEFAULT.of(Payment.class);

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  sealed interface Free extends Payment {}

  record Gift() implements Free {}

  record Bill(Payment first, Optional<Payment> second, Card spare) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
  sealed interface Shape {}

  record Dot(int size) implements Shape {}

  sealed interface Event {}

  interface Users {
    record Created(String id) implements Event {}
  }

  interface Shops {
    record Created(String id) implements Event {}
  }

  sealed interface Name {
    @JsonValue
    String text();

    @JsonCreator
    static Name of(String text) {
      return new Nickname(text);
    }
  }

  record Nickname(String text) implements Name {}

  private static <T> String roundTrip(PayloadType<T> type, T value) {
    byte[] json = type.write(value);
    assertThat(type.read(json)).isEqualTo(value);
    return new String(json, UTF_8);
  }

  @Test
  void theTypeIdIsWrittenWhereTheInterfaceIsDeclared() {
    assertThat(PAYMENTS.write(new Card("1")))
        .isEqualTo(Json.bytes("{'@type':'Card','number':'1'}"));
    roundTrip(PAYMENTS, new Card("1"));
    roundTrip(PAYMENTS, new Gift());
    roundTrip(
        PayloadTypes.DEFAULT.of(new TypeToken<List<Payment>>() {}),
        List.of(new Gift(), new Card("1")));
    Bill bill = new Bill(new Gift(), Optional.of(new Card("1")), new Card("2"));
    assertThat(roundTrip(PayloadTypes.DEFAULT.of(Bill.class), bill))
        .endsWith("\"spare\":{\"number\":\"2\"}}");
  }

  @Test
  void aResultWithoutADeclaredTypeIsReadAsTheInterfaceOrAsTheRecord() {
    PayloadTypes types = PayloadTypes.DEFAULT;
    assertThat(PAYMENTS.read(types.write(new Card("1")))).isEqualTo(new Card("1"));
    assertThat(types.of(Card.class).read(types.write(new Card("1")))).isEqualTo(new Card("1"));
    assertThat(PAYMENTS.read(types.write(new Gift()))).isEqualTo(new Gift());
    assertThat(types.of(Free.class).read(types.write(new Gift()))).isEqualTo(new Gift());
    assertThat(types.of(Shape.class).read(types.write(new Dot(1)))).isEqualTo(new Dot(1));
    assertThat(types.write(new Nickname("a"))).isEqualTo(Json.bytes("'a'"));
  }

  @Test
  void recordsWithOneSimpleNameStayApart() {
    roundTrip(PayloadTypes.DEFAULT.of(Event.class), new Users.Created("1"));
    roundTrip(PayloadTypes.DEFAULT.of(Event.class), new Shops.Created("1"));
  }

  @Test
  void annotationsTakePrecedence() {
    assertThat(roundTrip(PayloadTypes.DEFAULT.of(Shape.class), new Dot(1))).contains("\"kind\"");
    assertThat(roundTrip(PayloadTypes.DEFAULT.of(Name.class), new Nickname("a")))
        .isEqualTo("\"a\"");
  }

  @Test
  void onlyPermittedRecordsAreRead() {
    assertThatThrownBy(() -> PAYMENTS.read(Json.bytes("{'@type':'java.lang.Thread'}")))
        .isInstanceOf(MalformedEntityException.class);
  }

  @Test
  void aStrictMapperReadsAValueWithATypeIdAsItsRecord() {
    PayloadType<Card> cards = new JsonCodec<>(Card.class, JsonFormat.of(new ObjectMapper()));
    assertThat(cards.read(PAYMENTS.write(new Card("1")))).isEqualTo(new Card("1"));
  }
}
