package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.StdDateFormat;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Configures the JSON mappers for application values. It overrides those settings, of Jackson or of
 * the application, that would break equality after a round trip.
 */
public final class DefaultMapper {
  /** The maximum length of a number or a field name, in characters. */
  public static final int MAX_TOKEN_LENGTH = 50_000;

  /** Shared, because a mapper caches the serializers of each type. */
  static final ObjectMapper INSTANCE =
      adopt(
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

  /**
   * Returns a copy of a mapper that keeps its modules, mix-ins and naming rules, and has all
   * abilities of the default one. The original is usually configured for a web layer, where a value
   * only has to be displayed.
   */
  public static ObjectMapper adopt(ObjectMapper original) {
    ObjectMapper mapper =
        new Copy(original)
            .registerModules(new IsoTimes(), new Jdk8Module())
            .registerModules(BuilderTracking.module(), untypedNumbers(), orderedSets())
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
    factory.setStreamReadConstraints(
        factory
            .streamReadConstraints()
            .rebuild()
            .maxNumberLength(MAX_TOKEN_LENGTH)
            .maxNameLength(MAX_TOKEN_LENGTH)
            .build());
    return mapper
        .setAnnotationIntrospectors(
            new Annotations(mapper.getSerializationConfig().getAnnotationIntrospector()),
            new Annotations(mapper.getDeserializationConfig().getAnnotationIntrospector()))
        // Jackson would add the elements of a computed collection to what its getter returns.
        .setConfig(mapper.getDeserializationConfig().without(MapperFeature.USE_GETTERS_AS_SETTERS));
  }

  /** {@link ObjectMapper#copy} would fail for a subclass that does not override it. */
  private static final class Copy extends ObjectMapper {
    private static final long serialVersionUID = 1;

    Copy(ObjectMapper original) {
      super(original);
    }
  }

  /** Adds {@link SealedTypes}, and keeps a class from discarding its unknown fields. */
  private static final class Annotations extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1;

    Annotations(AnnotationIntrospector own) {
      super(own, new SealedTypes());
    }

    @Override
    public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(
        MapperConfig<?> config, Annotated annotated) {
      JsonIgnoreProperties.Value declared = super.findPropertyIgnoralByName(config, annotated);
      return declared == null ? null : declared.withoutIgnoreUnknown();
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
