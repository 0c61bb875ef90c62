package io.kringle.node.spi.json;

import static io.kringle.node.spi.json.Json.bytes;
import static io.kringle.node.spi.json.Json.text;
import static io.kringle.node.spi.json.Json.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** A rewrite reads as the new value, and keeps each unknown field at its path. */
final class UnknownFieldsTest {
  @JsonIgnoreProperties(ignoreUnknown = true)
  record Address(String city) {}

  record Person(String name, Address home, Map<String, Address> others) {}

  private static final String ADA =
      "{'name':'Ada','home':{'city':'A','geo':1.50},'others':{'x':{'city':'X','geo':2},"
          + "'y':{'city':'Y','geo':3}},'big':[1E+400]}";

  @Test
  void keepsUnknownFieldsByPathThroughObjectsAndMaps() {
    Person moved = new Person("Augusta", new Address("B"), Map.of("y", new Address("Z")));

    assertThat(update(Person.class, ADA, old -> moved))
        .isEqualTo(
            "{'name':'Augusta','home':{'city':'B','geo':1.50},"
                + "'others':{'y':{'city':'Z','geo':3}},'big':[1E+400]}");
  }

  @Test
  void dropsUnknownFieldsWithTheirObjectAndNeverMovesThem() {
    assertThat(update(Person.class, ADA, old -> new Person("Ada", null, Map.of("z", old.home()))))
        .isEqualTo("{'name':'Ada','home':null,'others':{'z':{'city':'A'}},'big':[1E+400]}");
  }

  @Test
  void seesChangesThatMutateTheOldValue() {
    assertThat(
            update(
                Person.class,
                ADA,
                old -> {
                  old.others().remove("x");
                  return old;
                }))
        .contains("'others':{'y':{'city':'Y','geo':3}}");
  }

  private static JsonMapper.Builder lenient() {
    return JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
  }

  private static <T> PayloadType<T> codec(JsonMapper.Builder mapper, Class<T> type) {
    return new JsonCodec<>(type, JsonFormat.of(mapper.build()));
  }

  @Test
  void acceptsEveryDialectThatTheMapperReads() {
    PayloadType<Address> type = PayloadTypes.DEFAULT.of(Address.class);
    String stored = "{ \"ci\\u0074y\" : \"A\" ,\n \"x}\" : \"\\\\\" }";
    Address next = new Address("B");

    assertThat(text(type.rewrite(bytes(stored), next))).isEqualTo("{'city':'B','x}' : '\\\\'}");
    for (byte[] encoded :
        List.of(stored.getBytes(StandardCharsets.UTF_16LE), bytes("\uFEFF" + stored))) {
      assertThat(text(type.rewrite(encoded, next))).isEqualTo("{'city':'B','x}':'\\\\'}");
    }
    JsonMapper.Builder relaxed =
        lenient()
            .defaultLocale(Locale.ROOT)
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
            .enable(SerializationFeature.INDENT_OUTPUT);
    assertThat(update(codec(relaxed, Address.class), "{/*}*/'CITY':'A','x':1.50}", old -> next))
        .isEqualTo("{'city' : 'B','x':1.50}");
  }

  record First(String billing, String mail) {}

  record Renamed(String billing, @JsonAlias("mail") String email) {}

  record Defaulted(String billing, String shipping) {
    Defaulted {
      shipping = shipping == null ? billing : shipping;
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Sparse(@JsonAlias("shipping") String billing, @JsonAlias("email") String mail) {}

  record Nested(Renamed inner, Map<String, Defaulted> orders, List<Sparse> all) {}

  record NestedFirst(First inner, Map<String, First> orders, List<First> all) {}

  private static final List<BiFunction<String, String, Object>> VERSIONS =
      List.of(
          First::new,
          Renamed::new,
          Defaulted::new,
          Sparse::new,
          (a, b) ->
              new Nested(
                  new Renamed(a, b),
                  Map.of("o", new Defaulted(b, a)),
                  List.of(new Sparse(a, b), new Sparse(b, a))),
          (a, b) ->
              new NestedFirst(
                  new First(a, b),
                  Map.of("o", new First(b, a)),
                  List.of(new First(b, a), new First(a, a))));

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
  void readsAsTheNewValueWhicheverVersionWroteBefore(@ForAll("histories") List<Object> history) {
    byte[] stored = bytes("{'note':1.50}");
    for (Object value : history) {
      PayloadType<Object> type = new JsonCodec<>(value.getClass(), JsonFormat.DEFAULT);
      // Other versions may have stored a field under both of its names, which Jackson can reject.
      byte[] previous = stored;
      if (catchThrowable(() -> type.read(previous)) != null) {
        continue;
      }
      stored = type.rewrite(stored, value);
      assertThat(type.read(stored)).isEqualTo(value);
      assertThat(text(stored)).contains("'note':1.50");
    }
  }

  static final class Account {
    public String first;

    @JsonIgnore public String role;

    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    public String secret;

    public void setFullName(String name) {
      first = name.substring(0, name.indexOf(' '));
    }
  }

  @Test
  void dropsAFieldThatTheClassConvertsAndKeepsThoseThatItNeverWrites() {
    Account next = new Account();
    next.first = "Eve";

    assertThat(update(Account.class, "{'fullName':'Ann B','role':'r','secret':'s'}", old -> next))
        .isEqualTo("{'first':'Eve','role':'r','secret':'s'}");
    assertThat(update(Renamed.class, "{'mail':'old','x':1}", old -> new Renamed("a", "new")))
        .isEqualTo("{'billing':'a','email':'new','x':1}");
  }

  static final class Migrating {
    public String name;

    @JsonAnySetter
    public void other(String field, String value) {
      name = field.equals("legacy") ? value : name;
    }
  }

  record Cart(boolean isClosed, List<Address> items) {
    Cart {
      items = isClosed ? List.of() : items;
    }
  }

  @Test
  void dropsOnlyWhatWouldOverrideTheNewValueThroughTheClassesOwnCode() {
    Migrating next = new Migrating();
    next.name = "new";

    assertThat(update(Migrating.class, "{'x':'1','legacy':'old','y':'2'}", old -> next))
        .isEqualTo("{'name':'new','x':'1','y':'2'}");
    assertThat(
            update(
                Cart.class,
                "{'isClosed':true,'items':[{'city':'A'}],'x':1}",
                old -> new Cart(false, old.items())))
        .isEqualTo("{'isClosed':false,'items':[],'x':1}");
  }

  record Route(@JsonAlias("from") Address start, Map<Instant, Address> stops) {}

  @Test
  void matchesAnAliasOrAnotherSpellingOfAKey() {
    String stored =
        "{'from':{'city':'A','x':1},'stops':{'1970-01-01T00:00:00.000Z':{'city':'A','x':2}}}";
    Route next = new Route(new Address("B"), Map.of(Instant.EPOCH, new Address("C")));

    assertThat(update(Route.class, stored, old -> next))
        .isEqualTo(
            "{'start':{'city':'B','x':1},'stops':{'1970-01-01T00:00:00Z':{'city':'C','x':2}}}");
  }

  sealed interface Payment {}

  record Cash(int amount, String till) implements Payment {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Card(int amount, String number) implements Payment {}

  @Test
  void anUnknownFieldDoesNotBecomeAKnownOneOfAnotherClass() {
    String stored = "{'@type':'Cash','amount':1,'till':'t','number':'7','x':1}";

    assertThat(update(Payment.class, stored, old -> new Card(1, null)))
        .isEqualTo("{'@type':'Card','amount':1,'x':1}");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_ARRAY)
  @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
  interface Figure {}

  record Circle(int radius) implements Figure {}

  enum Colour {
    RED,
    @JsonEnumDefaultValue
    OTHER
  }

  record Drawing(String title, Figure figure, Colour colour) {}

  @Test
  void keepsUnknownSubtypesAndConstantsUntilTheyAreChanged() {
    PayloadType<Drawing> type =
        codec(
            lenient()
                .disable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE),
            Drawing.class);
    String stored = "{'title':'a','figure':['square',{'side':4}],'colour':'TEAL'}";

    assertThat(update(type, stored, old -> new Drawing("b", old.figure(), old.colour())))
        .isEqualTo(stored.replace("'a'", "'b'"));
    assertThat(update(type, stored, old -> new Drawing("b", new Circle(1), Colour.RED)))
        .isEqualTo("{'title':'b','figure':['circle',{'radius':1}],'colour':'RED'}");
  }

  @Test
  void doesNotTakeTheWrapperOfATypeIdForAList() {
    String stored = "{'figure':['circle',{'radius':1,'x':1}]}";

    assertThat(update(Drawing.class, stored, old -> new Drawing("a", new Circle(2), null)))
        .contains("['circle',{'radius':2,'x':1}]");
  }

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Node {
    public Node left;
    public Node right;
  }

  @Test
  void keepsGeneratedObjectIdsConsistent() {
    String stored = "{'@id':7,'left':{'@id':1,'x':1},'right':1}";

    assertThat(update(Node.class, stored, old -> old))
        .isEqualTo("{'@id':1,'left':{'@id':2,'left':null,'right':null,'x':1},'right':2}");
  }

  record Fragile(String name) {
    public int getLength() {
      return name.length();
    }
  }

  @Test
  void refusesARewriteThatCannotTellWhatIsUnknown() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> update(Fragile.class, "{'x':1}", old -> new Fragile("a")))
        .withMessageContaining("replace the record whole");
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            PayloadTypes.DEFAULT.of(Address.class).rewrite(bytes("{'city':{}}"), new Address("A")))
        .withMessageContaining("replace the record whole");
  }
}
