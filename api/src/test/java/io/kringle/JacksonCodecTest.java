package io.kringle;

import static io.kringle.Bounds.assertRefused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

final class JacksonCodecTest {
  private final JacksonCodec codec = JacksonCodec.of(new ObjectMapper());

  record Named(String name) {}

  static class Animal {
    public int legs = 4;
  }

  static final class Dog extends Animal {
    public boolean barks = true;
  }

  @Test
  void aTypeTokenKeepsTheTypeOfElements() throws IOException {
    Type type = new TypeToken<List<Named>>() {}.type();
    List<Named> value = List.of(new Named("a"));

    assertThat(codec.decode(codec.encode(value, type), type)).isEqualTo(value);
    assertThat(codec.contentType()).contains("application/json");
  }

  @Test
  void aValueOfASubclassIsWrittenWithAllItsFields() throws IOException {
    assertThat(codec.encode(new Dog(), Animal.class)).asString(UTF_8).contains("legs", "barks");
  }

  @Test
  void theMapperDecidesAboutUnknownFields() throws IOException {
    byte[] json = "{\"name\":\"a\",\"age\":1}".getBytes(UTF_8);
    JacksonCodec strict =
        JacksonCodec.of(
            JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build());

    assertThat(codec.decode(json, Named.class)).isEqualTo(new Named("a"));
    assertThatThrownBy(() -> strict.decode(json, Named.class))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("age");
  }

  @Test
  <T> void aTypeTokenRefusesTypeVariablesAtAnyDepth() {
    assertRefused("concrete type", () -> new TypeToken<T>() {}.type());
    assertRefused("concrete type", () -> new TypeToken<List<List<T>>>() {}.type());
    assertRefused("concrete type", () -> new TypeToken<T[]>() {}.type());
    assertThat(new TypeToken<List<String>[]>() {}.type().getTypeName())
        .isEqualTo("java.util.List<java.lang.String>[]");
  }
}
