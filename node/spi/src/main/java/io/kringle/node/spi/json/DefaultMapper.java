package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.LinkedHashSet;
import java.util.Set;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.StdDateFormat;

/** Configures the JSON mappers for application values. */
public final class DefaultMapper {
  /** The maximum length of a number or a field name, in characters. */
  static final int MAX_TOKEN_LENGTH = 50_000;

  /** With a stack of 1 MiB, Jackson can write objects that are nested deeper than it can read. */
  private static final int MAX_DEPTH = 500;

  /** Other languages may have written more levels than Java does. */
  private static final int MAX_READ_DEPTH = 1_000;

  /** Shared, because a mapper caches the serializers of each type. */
  public static final ObjectMapper INSTANCE =
      withKringlesTypes(lossless(JsonMapper.builder(factory()).configureForJackson2()).build());

  private DefaultMapper() {}

  private static JsonFactory factory() {
    return JsonFactory.builderWithJackson2Defaults()
        // The JDK's parser takes quadratic time in the number of digits.
        .enable(StreamReadFeature.USE_FAST_BIG_NUMBER_PARSER)
        .streamWriteConstraints(StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(MAX_READ_DEPTH)
                .maxNumberLength(MAX_TOKEN_LENGTH)
                .maxNameLength(MAX_TOKEN_LENGTH)
                .build())
        .build();
  }

  /**
   * Returns a copy of a mapper that differs only in that it can read {@link SealedTypes}, and
   * refuses {@link Jackson2Annotations}.
   */
  public static ObjectMapper withKringlesTypes(ObjectMapper original) {
    MapperBuilder<?, ?> copy = original.rebuild();
    return copy.annotationIntrospector(
            new AnnotationIntrospectorPair(
                new Jackson2Annotations(),
                new AnnotationIntrospectorPair(copy.annotationIntrospector(), new SealedTypes())))
        .build();
  }

  /**
   * Returns a copy of a mapper that keeps its modules, mix-ins and naming rules, and has the
   * default mapper's value for each setting that could lose information.
   */
  public static ObjectMapper lossless(ObjectMapper original) {
    MapperBuilder<?, ?> copy = original.rebuild();
    copy.configureForJackson2();
    copy.configure(
        MapperFeature.DETECT_PARAMETER_NAMES,
        original.isEnabled(MapperFeature.DETECT_PARAMETER_NAMES));
    return lossless(copy).build();
  }

  private static MapperBuilder<?, ?> lossless(MapperBuilder<?, ?> mapper) {
    return asJackson2(mapper)
        .addModules(
            new PreciseTimestamps(), new ExactDecimals(), new NumberConversions(), orderedSets())
        .addModule(PortableDurations.module())
        .defaultDateFormat(new StdDateFormat())
        .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.empty())
        .disable(SerializationFeature.INDENT_OUTPUT)
        .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
        .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
        .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        // Jackson would add the elements of a computed collection to what its getter returns.
        .disable(MapperFeature.USE_GETTERS_AS_SETTERS);
  }

  /** Stored values were written by Jackson 2. Adds what {@code configureForJackson2} leaves out. */
  private static MapperBuilder<?, ?> asJackson2(MapperBuilder<?, ?> mapper) {
    return mapper
        .accessorNaming(new Jackson2Names())
        .changeDefaultVisibility(each ->
            each.withCreatorVisibility(Visibility.ANY)
                .withScalarConstructorVisibility(Visibility.ANY))
        .addModule(new Jackson2Forms());
  }

  /** Jackson would choose a {@code HashSet}, which loses the order of the elements. */
  private static SimpleModule orderedSets() {
    return new SimpleModule("kringle-ordered-sets")
        .addAbstractTypeMapping(Set.class, LinkedHashSet.class);
  }
}
