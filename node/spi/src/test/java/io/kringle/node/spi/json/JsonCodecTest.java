package io.kringle.node.spi.json;

import static io.kringle.node.spi.json.Json.bytes;
import static io.kringle.node.spi.json.Json.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import java.io.IOException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Date;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A value is written as Jackson writes it, and reading accepts nothing that is not such a value.
 */
final class JsonCodecTest {
  record Profile(String name) {}

  private final PayloadType<Profile> profiles = PayloadTypes.DEFAULT.of(Profile.class);

  @Test
  void writesOnlyWhatTheClassDeclares() {
    Profile read = profiles.read(bytes("{'name':'ann','passwordHash':'x'}"));

    assertThat(text(profiles.write(read))).isEqualTo("{'name':'ann'}");
  }

  record Basket(Set<Set<String>> groups, Map<String, Integer> counts, Set<String> steps) {}

  @Test
  void stableFormSortsOnlySetsAndMapsWithoutAnOrder() {
    Basket basket =
        new Basket(
            Set.of(Set.of("e", "d", "c"), new HashSet<>(List.of("BB", "Aa"))),
            Map.of("z", 1, "y", 2, "x", 3, "w", 4),
            Collections.unmodifiableSet(new LinkedHashSet<>(List.of("pay", "deliver"))));

    assertThat(text(PayloadTypes.DEFAULT.of(Basket.class).writeStable(basket)))
        .isEqualTo(
            "{'groups':[['Aa','BB'],['c','d','e']],'counts':{'w':4,'x':3,'y':2,'z':1},"
                + "'steps':['pay','deliver']}");
  }

  record Open(String name, @JsonAnySetter @JsonAnyGetter Map<String, Object> rest) {}

  @Test
  void anySetterCarriesUnknownFields() {
    PayloadType<Open> type = PayloadTypes.DEFAULT.of(Open.class);
    String json = "{'name':'ann','age':1.50}";

    assertThat(text(type.write(type.read(bytes(json))))).isEqualTo(json);
  }

  record Row(
      Timestamp exact,
      Date declared,
      @com.fasterxml.jackson.annotation.JsonFormat(pattern = "yyyy-MM-dd HH:mm", timezone = "UTC")
          Timestamp formatted) {}

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2027-01-03T08:00:01Z",
        "2027-01-03T08:00:01.000004Z",
        "1969-12-31T23:59:59.999999999Z",
        "1200-01-03T08:00:01.123456Z"
      })
  void keepsAllDigitsOfATimestamp(Instant at) {
    PayloadType<Row> rows = PayloadTypes.DEFAULT.of(Row.class);
    Timestamp time = Timestamp.from(at);

    Row read = rows.read(rows.write(new Row(time, time, time)));

    assertThat(read.exact().toInstant()).isEqualTo(at);
    assertThat(read.declared().toInstant()).isEqualTo(at.truncatedTo(ChronoUnit.MILLIS));
    assertThat(read.formatted().toInstant()).isEqualTo(at.truncatedTo(ChronoUnit.MINUTES));
  }

  record Event(List<String> allTags, Date createdAt) {}

  @Test
  void writesExactlyWhatTheApplicationsMapperWrites() throws IOException {
    ObjectMapper mapper =
        JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .changeDefaultPropertyInclusion(
                _ -> JsonInclude.Value.construct(JsonInclude.Include.NON_EMPTY, null))
            .enable(SerializationFeature.INDENT_OUTPUT)
            .build();
    Event event = new Event(List.of(), Date.from(Instant.EPOCH));

    assertThat(new JsonCodec<>(Event.class, JsonFormat.of(mapper)).write(event))
        .isEqualTo(mapper.writeValueAsBytes(event));
  }

  @Test
  void strictMapperRejectsUnknownFields() {
    PayloadType<Profile> strict =
        new JsonCodec<>(
            Profile.class, JsonFormat.of(JsonMapper.builderWithJackson2Defaults().build()));

    assertThatThrownBy(() -> strict.read(bytes("{'name':'eve','admin':true}")))
        .isInstanceOf(MalformedEntityException.class)
        .hasMessageContaining("admin");
  }

  record Top(Set<String> names) {}

  @Test
  void defaultMapperKeepsTheOrderOfASet() {
    PayloadType<Top> type = PayloadTypes.DEFAULT.of(Top.class);
    Top top = new Top(new LinkedHashSet<>(List.of("zoe", "bob", "ann")));

    assertThat(type.read(type.write(top)).names()).containsExactly("zoe", "bob", "ann");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "{", "null", "[]", "{'name':{}}", "{'name':'Ada'} {}", "\u0000\u0001"})
  void malformedJsonErrorNamesTargetType(String text) {
    assertThatThrownBy(() -> profiles.read(bytes(text)))
        .isInstanceOf(MalformedEntityException.class)
        .hasMessageContaining("of JSON as Profile: ");
  }

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Link {
    public Link next;
    public Set<Link> others = new HashSet<>();

    @Override
    public boolean equals(Object other) {
      return other instanceof Link link && Objects.equals(next, link.next);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(next);
    }
  }

  @Test
  void forgedCycleIsMalformedInsteadOfOverflowingTheStack() {
    PayloadType<Link> links = PayloadTypes.DEFAULT.of(Link.class);

    assertThatThrownBy(() -> links.read(bytes("{'@id':1,'next':1,'others':[1]}")))
        .isInstanceOf(MalformedEntityException.class);
  }

  static final class Unwritable {
    public Object self = this;
  }

  @Test
  void unserializableValueErrorNamesType() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PayloadTypes.DEFAULT.of(Unwritable.class).write(new Unwritable()))
        .withMessageContaining("Unwritable cannot be written as JSON");
  }

  record Labels(Map<String, String> all) {}

  @Property(tries = 300)
  void readsBackAnyTextAndAnyKeyThatIsValidUnicode(@ForAll short key, @ForAll short text) {
    PayloadType<Labels> type = PayloadTypes.DEFAULT.of(Labels.class);
    Labels value = new Labels(Map.of("🥨" + (char) key, (char) (0xD800 | text) + "t"));
    if (Character.isSurrogate((char) key)) {
      assertThatIllegalArgumentException().isThrownBy(() -> type.write(value));
    } else {
      assertThat(type.read(type.write(value))).isEqualTo(value);
    }
  }

  @Test
  void refusesAKeyThatIsTooLongToRead() {
    PayloadType<Labels> type = PayloadTypes.DEFAULT.of(Labels.class);
    String longest = "é".repeat(DefaultMapper.MAX_TOKEN_LENGTH / 2);

    assertThat(type.read(type.write(new Labels(Map.of(longest, "")))).all()).containsKey(longest);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> type.write(new Labels(Map.of(longest + "e", ""))));
  }
}
