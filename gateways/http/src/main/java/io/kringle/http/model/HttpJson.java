package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.EnumNamingStrategies;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.kringle.Headers;
import io.kringle.QueueLimits;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Converts between JSON and the Java records of the HTTP API, which are those of the Java API
 * wherever one has the same content. Each component of a record is a field:
 *
 * <ul>
 *   <li>an empty {@code Optional} is omitted;
 *   <li>a duration {@code age} is the number {@code ageMillis};
 *   <li>a flag {@code isNew} is {@code new};
 *   <li>{@link Headers} are an object of strings;
 *   <li>an enum constant is in kebab case;
 *   <li>a byte array is a {@link JsonBytes}, and a {@code BitSet} is its bytes in Base64.
 * </ul>
 *
 * <p>{@code ApiFields} lists the exceptions.
 */
public final class HttpJson {
  /** Ignores unknown fields, so that a client can read the responses of a newer node. */
  public static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .addModule(scalars())
          .addModule(ApiFields.module())
          .propertyNamingStrategy(new ApiFields.Naming())
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .withConfigOverride(
              Map.class, maps -> maps.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)))
          .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private static final double NANOS_PER_MILLI = 1e6;

  private HttpJson() {}

  public static byte[] write(Object document) {
    try {
      return MAPPER.writeValueAsBytes(document);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot serialize " + document.getClass(), e);
    }
  }

  /**
   * Deserializes a record.
   *
   * @throws IOException if the bytes are not a JSON document of that type
   */
  public static <T> T read(byte[] json, Class<T> type) throws IOException {
    return MAPPER.readValue(json, type);
  }

  /** Returns the text of an enum constant in JSON. */
  public static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static SimpleModule scalars() {
    return new SimpleModule("scalars")
        .addSerializer(Instant.class, ToStringSerializer.instance)
        .addDeserializer(Instant.class, reading(in -> Instant.parse(in.getText())))
        .addSerializer(QueueLimits.Rate.class, ToStringSerializer.instance)
        .addDeserializer(
            QueueLimits.Rate.class, reading(in -> QueueLimits.Rate.parse(in.getText())))
        .addSerializer(Duration.class, writing(Duration::toMillis))
        .addDeserializer(Duration.class, reading(HttpJson::duration))
        .addSerializer(
            BitSet.class, writing(bits -> Base64.getEncoder().encodeToString(bits.toByteArray())))
        .addDeserializer(BitSet.class, reading(in -> BitSet.valueOf(in.getBinaryValue())))
        .addSerializer(Headers.class, writing(Headers::asMap))
        .addDeserializer(
            Headers.class,
            reading(in ->
                Headers.of(
                    in.<Map<String, String>>readValueAs(
                        new TypeReference<Map<String, String>>() {}))))
        .addSerializer(byte[].class, writing(JsonBytes::of))
        .addDeserializer(byte[].class, reading(HttpJson::bytes));
  }

  private static Duration duration(JsonParser in) throws IOException {
    return in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
        ? Duration.ofNanos(Math.round(in.getDoubleValue() * NANOS_PER_MILLI))
        : Duration.ofMillis(in.getLongValue());
  }

  private static byte[] bytes(JsonParser in) throws IOException {
    return in.hasToken(JsonToken.VALUE_STRING)
        ? in.getBinaryValue()
        : in.readValueAs(JsonBytes.class).bytes().orElse(new byte[0]);
  }

  private interface Reader<T> {
    T read(JsonParser in) throws IOException;
  }

  private static <T> JsonDeserializer<T> reading(Reader<T> reader) {
    return new JsonDeserializer<>() {
      @Override
      public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
        return reader.read(in);
      }
    };
  }

  private static <T> JsonSerializer<T> writing(Function<T, Object> form) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(T value, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        provider.defaultSerializeValue(form.apply(value), out);
      }
    };
  }

  /** Writes a duration that is often shorter than a millisecond. */
  public static final class FractionalMillis extends JsonSerializer<Duration> {
    @Override
    public void serialize(Duration value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeNumber(value.toNanos() / NANOS_PER_MILLI);
    }
  }
}
