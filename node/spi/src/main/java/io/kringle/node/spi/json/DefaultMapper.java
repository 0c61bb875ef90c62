package io.kringle.node.spi.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;

/**
 * The JSON mapper for application values. It overrides those of Jackson's defaults that would break
 * equality after a round trip.
 */
public final class DefaultMapper {
  /** The maximum length of a number or a field name, in characters. */
  public static final int MAX_TOKEN_LENGTH = 50_000;

  /** Shared, because a mapper caches the serializers of each type. */
  static final ObjectMapper INSTANCE =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNumberLength(MAX_TOKEN_LENGTH)
                          .maxNameLength(MAX_TOKEN_LENGTH)
                          .build())
                  // The JDK's parser takes quadratic time in the number of digits.
                  .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
                  .build())
          .annotationIntrospector(new SealedTypes())
          .addModules(new JavaTimeModule(), new Jdk8Module(), BuilderTracking.module())
          .addModule(untypedNumbers())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .build();

  private DefaultMapper() {}

  /** Returns a new mapper with this configuration. */
  public static ObjectMapper create() {
    return INSTANCE.copy();
  }

  @SuppressWarnings("unchecked") // Justification: Jackson declares Object for its Number reader.
  private static SimpleModule untypedNumbers() {
    JsonDeserializer<?> reader = new UntypedNumberDeserializer();
    return new SimpleModule("untyped-numbers")
        .addDeserializer(Number.class, (JsonDeserializer<Number>) reader);
  }

  /**
   * Reads a decimal whose declared type is {@code Object} or {@code Number}: as a {@code Double} if
   * that has the same text, else as a {@code BigDecimal}, so that no digit is lost.
   */
  private static final class UntypedNumberDeserializer
      extends NumberDeserializers.NumberDeserializer {
    private static final long serialVersionUID = 1;

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
        return super.deserialize(parser, context);
      }
      String text = parser.getText();
      Double binary = Double.valueOf(text);
      return binary.toString().equals(text) ? binary : parser.getDecimalValue();
    }
  }
}
