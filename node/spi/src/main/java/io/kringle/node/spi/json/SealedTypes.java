package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;

/**
 * Teaches Jackson to read sealed interfaces of records. Without a type id, Jackson writes such a
 * value but can never read it.
 *
 * <p>A type id is written only where the declared type is the interface, and can name only a
 * permitted record, so JSON from outside cannot choose an arbitrary class.
 */
final class SealedTypes extends JacksonAnnotationIntrospector {
  private static final long serialVersionUID = 1;
  private static final String TYPE_ID = "@type";

  /** Supplies the settings, because their factory method differs between Jackson versions. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = TYPE_ID)
  private interface Template {}

  @Override
  public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
      MapperConfig<?> config, Annotated annotated) {
    JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, annotated);
    if (declared != null || !(annotated instanceof AnnotatedClass type) || !needsTypeId(type)) {
      return declared;
    }
    List<Class<?>> records = leaves(type.getRawType()).distinct().toList();
    boolean isUnique =
        records.stream().map(Class::getSimpleName).distinct().count() == records.size();
    JsonTypeInfo.Value info =
        JsonTypeInfo.Value.from(Template.class.getAnnotation(JsonTypeInfo.class));
    return isUnique ? info : info.withIdType(JsonTypeInfo.Id.NAME);
  }

  @Override
  public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated annotated) {
    List<NamedType> declared = super.findSubtypes(config, annotated);
    return declared == null && annotated instanceof AnnotatedClass && isSealed(annotated)
        ? leaves(annotated.getRawType()).map(NamedType::new).toList()
        : declared;
  }

  /** A value without a declared type has a type id, and may be read as its record. */
  @Override
  public JsonIgnoreProperties.Value findPropertyIgnoralByName(
      MapperConfig<?> config, Annotated annotated) {
    return annotated instanceof AnnotatedClass && interfaceOf(annotated.getRawType()).isPresent()
        ? JsonIgnoreProperties.Value.forIgnoredProperties(TYPE_ID).withAllowGetters().withMerge()
        : JsonIgnoreProperties.Value.empty();
  }

  static boolean hasTypeId(Class<?> type, ObjectMapper mapper) {
    SerializationConfig config = mapper.serializationConfig();
    AnnotatedClass annotated =
        mapper._serializationContext().introspectClassAnnotations(mapper.constructType(type));
    return config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, annotated) != null;
  }

  /** Returns the outermost sealed interface of records that a type implements. */
  static Optional<Class<?>> interfaceOf(Class<?> type) {
    return Stream.of(type.getInterfaces())
        .filter(parent -> parent.isSealed() && leaves(parent).allMatch(Class::isRecord))
        .findFirst()
        .map(parent -> interfaceOf(parent).orElse(parent));
  }

  private static boolean isSealed(Annotated annotated) {
    return annotated.getRawType().isInterface() && annotated.getRawType().isSealed();
  }

  /** An interface with Jackson annotations, such as a creator, has chosen its own format. */
  private static boolean needsTypeId(AnnotatedClass type) {
    Class<?> raw = type.getRawType();
    return isSealed(type)
        && leaves(raw).allMatch(Class::isRecord)
        && Stream.<AnnotatedElement>concat(Stream.of(raw), Stream.of(raw.getDeclaredMethods()))
            .flatMap(element -> Stream.of(element.getAnnotations()))
            .noneMatch(each -> each.annotationType().isAnnotationPresent(JacksonAnnotation.class));
  }

  static Stream<Class<?>> leaves(Class<?> type) {
    return type.isInterface() && type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(SealedTypes::leaves)
        : Stream.of(type);
  }
}
