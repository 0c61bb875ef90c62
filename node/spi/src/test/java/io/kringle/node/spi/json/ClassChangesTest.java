package io.kringle.node.spi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.kringle.common.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiFunction;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** A value reads back as it was set, whichever version of its class wrote the JSON before. */
final class ClassChangesTest {
  record First(String billing, String mail) {}

  record Renamed(String billing, @JsonAlias("mail") String email) {}

  record Defaulted(String billing, String shipping) {
    Defaulted {
      shipping = shipping == null ? billing : shipping;
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Sparse(@JsonAlias("shipping") String billing, @JsonAlias("email") String mail) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Lenient(@JsonAlias("billing") String city, @JsonAlias({"mail", "email"}) String contact) {}

  record Nested(Renamed inner, Map<String, Defaulted> orders) {}

  record NestedFirst(First inner, Map<String, First> orders) {}

  private static final List<BiFunction<String, String, Object>> VERSIONS =
      List.of(
          First::new,
          Renamed::new,
          Defaulted::new,
          Sparse::new,
          Lenient::new,
          (a, b) -> new Nested(new Renamed(a, b), Map.of("o", new Defaulted(b, a))),
          (a, b) -> new NestedFirst(new First(a, b), Map.of("o", new First(b, a))));

  private static Bytes json(String text) {
    return Bytes.utf8(text.replace('\'', '"'));
  }

  @SuppressWarnings("unchecked") // Justification: the codec is given only this value.
  private static JsonCodec<Object> codecOf(Object value) {
    return new JsonCodec<>((Class<Object>) value.getClass());
  }

  private static String merged(String stored, Object value) {
    return codecOf(value)
        .merge(codecOf(value).readOriginal(json(stored)), value)
        .toUtf8()
        .replace('"', '\'');
  }

  @Provide
  Arbitrary<List<Object>> histories() {
    Arbitrary<String> texts = Arbitraries.of("Oslo", "Bergen", "Bodø").injectNull(0.25);
    return Combinators.combine(Arbitraries.of(VERSIONS), texts, texts)
        .as(BiFunction::apply)
        .list()
        .ofMinSize(2)
        .ofMaxSize(6);
  }

  @Property(tries = 500)
  void everyClassVersionRoundTripsAndPreservesUnknownFields(
      @ForAll("histories") List<Object> history) {
    Bytes stored = json("{'note':1.50}");
    for (Object value : history) {
      JsonCodec<Object> codec = codecOf(value);
      if (!isReadable(codec, stored)) {
        continue;
      }
      assertThat(codec.read(codec.write(codec.readOriginal(stored), value))).isEqualTo(value);
      stored = codec.merge(codec.readOriginal(stored), value);
      assertThat(codec.read(stored)).isEqualTo(value);
      assertThat(stored.toUtf8()).contains("\"note\":1.50");
    }
  }

  /** Other versions may have stored a field under both of its names, which Jackson can reject. */
  private static boolean isReadable(JsonCodec<?> codec, Bytes json) {
    try {
      codec.read(json);
      return true;
    } catch (MalformedEntityException unreadable) {
      return false;
    }
  }

  /** Has no {@code equals}, and a field that differs in every instance. */
  static final class Bean {
    final transient UUID instance = UUID.randomUUID();

    @JsonAlias("mail")
    public String email;
  }

  @Test
  void aRenamedFieldIsStoredUnderOneName() {
    String stored = "{'billing':'a','mail':'old','x':1}";
    assertThat(merged(stored, new Renamed("a", "new")))
        .isEqualTo("{'billing':'a','email':'new','x':1}");
    assertThat(merged(stored, new Renamed("b", "old")))
        .isEqualTo("{'billing':'b','mail':'old','x':1}");
    Bean bean = new Bean();
    bean.email = "new";
    assertThat(merged("{'mail':'old','x':1}", bean)).isEqualTo("{'email':'new','x':1}");
  }

  @Test
  void aDefaultThatDependsOnAnotherFieldIsStored() {
    assertThat(merged("{'billing':'Oslo','x':'Oslo'}", new Defaulted("Bergen", "Oslo")))
        .isEqualTo("{'billing':'Bergen','shipping':'Oslo','x':'Oslo'}");
  }

  record Book(Map<String, Renamed> people) {}

  @Test
  void renamingManyFieldsLosesNoUnknownFields() {
    Map<String, Renamed> people = new LinkedHashMap<>();
    Map<String, Map<String, String>> stored = new LinkedHashMap<>();
    for (int i = 0; i < 500; i++) {
      people.put("p" + i, new Renamed("a", "new"));
      stored.put("p" + i, Map.of("mail", "old", "x", "kept"));
    }
    String before = new JsonCodec<>(Object.class).write(Map.of("people", stored)).toUtf8();
    assertThat(merged(before, new Book(people)).split("'email':'new','x':'kept'", -1)).hasSize(501);
  }

  @Test
  void aMapKeepsTheOrderThatWasSet() {
    Map<String, Renamed> people = new LinkedHashMap<>();
    people.put("b", null);
    people.put("a", null);
    assertThat(merged("{'people':{'a':null,'b':null}}", new Book(people)))
        .isEqualTo("{'people':{'b':null,'a':null}}");
  }

  record Login(String name, @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String secret) {}

  @Test
  void aStoredFieldThatTheClassDoesNotWriteCanBeKeptOrClearedButNotChanged() {
    String stored = "{'name':'a','secret':'old'}";
    assertThat(merged(stored, new Login("b", "old"))).isEqualTo("{'name':'b','secret':'old'}");
    assertThat(merged(stored, new Login("b", null))).isEqualTo("{'name':'b'}");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> merged(stored, new Login("b", "new")))
        .withMessageContaining("Login.secret");
  }

  record Job(Runnable action) {}

  static final class Idle implements Runnable {
    public int turns;

    @Override
    public void run() {}
  }

  @Test
  void aValueThatCannotBeReadDoesNotReplaceOneThatCan() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> merged("{}", new Job(new Idle())))
        .withMessageContaining("could not be read back");
  }

  sealed interface Payment {}

  record Cash(int amount) implements Payment {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Card(int amount, String number) implements Payment {}

  @Test
  void anUnknownFieldOfARequestDoesNotBecomeAKnownOneOfTheResponse() {
    JsonCodec<Payment> codec = new JsonCodec<>(Payment.class);
    Bytes request = json("{'@type':'Cash','amount':1,'number':'7','x':1}");
    Bytes response = codec.write(codec.readOriginal(request), new Card(1, null));
    assertThat(codec.read(response)).isEqualTo(new Card(1, null));
    assertThat(response.toUtf8()).contains("\"x\":1");
  }
}
