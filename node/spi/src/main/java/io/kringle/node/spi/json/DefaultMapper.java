package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.StdDateFormat;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;

/** Configures the JSON mappers for application values. */
public final class DefaultMapper {
  /** The maximum length of a number or a field name, in characters. */
  static final int MAX_TOKEN_LENGTH = 50_000;

  /** With a stack of 1 MiB, Jackson can write objects that are nested deeper than it can read. */
  private static final int MAX_DEPTH = 500;

  /** Shared, because a mapper caches the serializers of each type. */
  static final ObjectMapper INSTANCE =
      lossless(
          new ObjectMapper(
              JsonFactory.builder()
                  // The JDK's parser takes quadratic time in the number of digits.
                  .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
                  .build()));

  private DefaultMapper() {}

  /** Returns a new mapper with the default configuration. */
  public static ObjectMapper create() {
    return new Copy(INSTANCE);
  }

  /** Returns a copy of a mapper that differs only in that it can read {@link SealedTypes}. */
  static ObjectMapper withSealedTypes(ObjectMapper original) {
    return new Copy(original)
        .setAnnotationIntrospectors(
            new AnnotationIntrospectorPair(
                original.getSerializationConfig().getAnnotationIntrospector(), new SealedTypes()),
            new AnnotationIntrospectorPair(
                original.getDeserializationConfig().getAnnotationIntrospector(),
                new SealedTypes()));
  }

  /**
   * Returns a copy of a mapper that keeps its modules, mix-ins and naming rules, and has the
   * default mapper's value for each setting that could lose information.
   */
  public static ObjectMapper lossless(ObjectMapper original) {
    ObjectMapper mapper =
        withSealedTypes(original)
            .registerModules(
                new IsoTimes(),
                new PreciseTimestamps(),
                new Jdk8Module(),
                untypedNumbers(),
                orderedSets())
            .setDateFormat(new StdDateFormat())
            .setDefaultPropertyInclusion(JsonInclude.Value.empty())
            .disable(SerializationFeature.INDENT_OUTPUT)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    JsonFactory factory = mapper.getFactory();
    factory.setStreamWriteConstraints(
        StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build());
    factory.setStreamReadConstraints(
        factory
            .streamReadConstraints()
            .rebuild()
            .maxNumberLength(MAX_TOKEN_LENGTH)
            .maxNameLength(MAX_TOKEN_LENGTH)
            .build());
    // Jackson would add the elements of a computed collection to what its getter returns.
    return mapper.setConfig(
        mapper.getDeserializationConfig().without(MapperFeature.USE_GETTERS_AS_SETTERS));
  }

  /** {@link ObjectMapper#copy} would fail for a subclass that does not override it. */
  private static final class Copy extends ObjectMapper {
    private static final long serialVersionUID = 1;

    Copy(ObjectMapper original) {
      super(original);
    }
  }

  /** Needs its own name, because a mapper ignores a module that it has already registered. */
  private static final class IsoTimes extends SimpleModule {
    private static final long serialVersionUID = 1;

    IsoTimes() {
      super("kringle-iso-times");
    }

    @Override
    public void setupModule(SetupContext context) {
      new JavaTimeModule().setupModule(context);
    }
  }

  /** Jackson would choose a {@code HashSet}, which loses the order of the elements. */
  private static SimpleModule orderedSets() {
    return new SimpleModule("kringle-ordered-sets")
        .addAbstractTypeMapping(Set.class, LinkedHashSet.class);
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
