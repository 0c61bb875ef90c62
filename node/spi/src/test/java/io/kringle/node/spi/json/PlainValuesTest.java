package io.kringle.node.spi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Ordinary values are written without being read back, and no other value slips through. */
final class PlainValuesTest {
  sealed interface Payment {}

  record Card(@JsonProperty("no") String number) implements Payment {}

  record Order(List<Payment> payments, Set<DayOfWeek> days, Optional<Instant> due, long total) {
    Order {
      payments = List.copyOf(payments);
    }
  }

  record Tree(Map<String, Object> attributes, List<Tree> children) {}

  static final class Bean {
    private String firstName = "Ada";
    private List<Long> ids = new ArrayList<>(List.of(1L));

    public String getFirstName() {
      return firstName;
    }

    public void setFirstName(String firstName) {
      this.firstName = firstName.trim();
    }

    public List<Long> getIds() {
      return ids;
    }

    public void setIds(List<Long> ids) {
      this.ids = new ArrayList<>(ids);
    }
  }

  record Price(BigDecimal amount) {}

  record Labels(Map<String, String> all) {}

  record Growing(List<String> items) {
    Growing {
      items.add("added");
    }
  }

  private static boolean isPlain(JsonFormat format, Object value) {
    return format.plainValues.slot(format.mapper.constructType(value.getClass())).holds(value);
  }

  @Test
  void recordsBeansAndUntypedMapsAreNotReadBack() {
    ObjectMapper own =
        new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
    Tree leaf = new Tree(Map.of("n", 1L, "list", List.of(Instant.EPOCH, Map.of())), null);
    List<Object> values =
        List.of(
            "text",
            new Order(List.of(new Card("1")), Set.of(DayOfWeek.MONDAY), Optional.empty(), 1),
            new Tree(Map.of(), List.of(leaf)),
            new Bean());

    assertThat(values).allMatch(value -> isPlain(JsonFormat.DEFAULT, value));
    assertThat(values).allMatch(value -> isPlain(JsonFormat.adopting(own), value));
  }

  @Test
  void eachValueIsCheckedAndNotOnlyItsClass() {
    JsonCodec<Bean> codec = new JsonCodec<>(Bean.class);
    Bean bean = new Bean();
    codec.write(bean);
    bean.firstName = " Ada";

    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.write(bean))
        .withMessageContaining("Bean.firstName");
  }

  @Test
  void theCheckDoesNotChangeTheValue() {
    Growing value = new Growing(new ArrayList<>());

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new JsonCodec<>(Growing.class).write(value));
    assertThat(value.items()).containsExactly("added");
  }

  @Test
  void aSerializerOfTheApplicationIsNotTrusted() {
    JsonSerializer<BigDecimal> rounding =
        new JsonSerializer<>() {
          @Override
          public void serialize(BigDecimal value, JsonGenerator json, SerializerProvider provider)
              throws IOException {
            json.writeNumber(value.longValue());
          }
        };
    ObjectMapper own =
        new ObjectMapper()
            .registerModule(new SimpleModule().addSerializer(BigDecimal.class, rounding));
    JsonCodec<Price> codec = new JsonCodec<>(Price.class, JsonFormat.adopting(own));

    assertThat(codec.write(new Price(BigDecimal.TEN)).toUtf8()).isEqualTo("{\"amount\":10}");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.write(new Price(new BigDecimal("1.5"))))
        .withMessageContaining("Price.amount");
  }

  @Property(tries = 300)
  void whatIsPlainReadsBackEqualWhateverItsCharacters(@ForAll short key, @ForAll short text) {
    JsonCodec<Labels> codec = new JsonCodec<>(Labels.class);
    Labels value = new Labels(Map.of("k" + (char) key, (char) (0xD800 | text) + "t"));
    if (isPlain(JsonFormat.DEFAULT, value)) {
      assertThat(codec.read(codec.write(value))).isEqualTo(value);
    }
  }
}
