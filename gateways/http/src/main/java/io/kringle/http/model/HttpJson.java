package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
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
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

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
  public static final JsonMapper MAPPER =
      JsonMapper.builder()
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .addModule(scalars())
          .addModule(ApiFields.module())
          .propertyNamingStrategy(new ApiFields.Naming())
          .changeDefaultVisibility(each -> each.withIsGetterVisibility(Visibility.NONE))
          .withConfigOverride(
              Map.class,
              maps -> maps.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)))
          .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
          .changeDefaultPropertyInclusion(_ ->
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
          .build();

  private static final double NANOS_PER_MILLI = 1e6;

  private HttpJson() {}

  public static byte[] write(Object document) {
    try {
      return MAPPER.writeValueAsBytes(document);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("cannot serialize " + document.getClass(), e);
    }
  }

  /**
   * Deserializes a record.
   *
   * @throws IOException if the bytes are not a JSON document of that type
   */
  public static <T> T read(byte[] json, Class<T> type) throws IOException {
    try {
      return MAPPER.readValue(json, type);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns the text of an enum constant in JSON. */
  public static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static SimpleModule scalars() {
    return new SimpleModule("scalars")
        .addSerializer(Instant.class, ToStringSerializer.instance)
        .addDeserializer(Instant.class, reading(in -> Instant.parse(in.getString())))
        .addSerializer(QueueLimits.Rate.class, ToStringSerializer.instance)
        .addDeserializer(
            QueueLimits.Rate.class, reading(in -> QueueLimits.Rate.parse(in.getString())))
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

  private static Duration duration(JsonParser in) {
    return in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
        ? Duration.ofNanos(Math.round(in.getDoubleValue() * NANOS_PER_MILLI))
        : Duration.ofMillis(in.getLongValue());
  }

  private static byte[] bytes(JsonParser in) {
    return in.hasToken(JsonToken.VALUE_STRING)
        ? in.getBinaryValue()
        : in.readValueAs(JsonBytes.class).bytes().orElse(new byte[0]);
  }

  private static <T> ValueDeserializer<T> reading(Function<JsonParser, T> reader) {
    return new ValueDeserializer<>() {
      @Override
      public T deserialize(JsonParser in, DeserializationContext context) {
        return reader.apply(in);
      }
    };
  }

  private static <T> ValueSerializer<T> writing(Function<T, Object> form) {
    return new ValueSerializer<>() {
      @Override
      public void serialize(T value, JsonGenerator out, SerializationContext provider) {
        provider.writeValue(out, form.apply(value));
      }
    };
  }

  /** Writes a duration that is often shorter than a millisecond. */
  public static final class FractionalMillis extends ValueSerializer<Duration> {
    @Override
    public void serialize(Duration value, JsonGenerator out, SerializationContext provider) {
      out.writeNumber(value.toNanos() / NANOS_PER_MILLI);
    }
  }
}
