package io.kringle.spring;

import io.kringle.node.spi.json.DefaultMapper;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;

/**
 * The values of {@code kringle.mapper}. A web mapper is made for responses, and may lose what a
 * store must keep, so the starter uses it only on request.
 */
enum MapperChoice {
  /** Kringle's default mapper. */
  KRINGLE,
  /** The names, modules and mix-ins of the application's mapper, with Kringle's exact values. */
  APPLICATION;

  private static final String PROPERTY = "kringle.mapper";
  private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";

  private static Optional<MapperChoice> of(ApplicationContext context) {
    return Optional.ofNullable(
        Binder.get(context.getEnvironment()).bind(PROPERTY, MapperChoice.class).orElse(null));
  }

  /** Returns empty unless the application has asked for its own mapper. */
  static Optional<ObjectMapper> applicationsMapper(ApplicationContext context) {
    return of(context)
        .filter(APPLICATION::equals)
        .map(_ -> DefaultMapper.lossless(context.getBean(ObjectMapper.class)));
  }

  /** With other names, the fields of the values that are already stored would read as null. */
  static void requireChoiceIfNamesDiffer(ApplicationContext context) {
    if (of(context).isPresent()) {
      return;
    }
    Optional<String> naming =
        Stream.concat(namingsOfJackson3(context), namingsOfJackson2(context))
            .map(strategy -> strategy.getClass().getSimpleName())
            .filter(name ->
                !name.equals(PropertyNamingStrategies.LowerCamelCaseStrategy.class.getSimpleName()))
            .findFirst();
    if (naming.isPresent()) {
      throw new IllegalStateException(
          ("The application's JSON mapper names properties with %s, and Kringle's does not. Set"
                  + " %s=application to store values with those names, or %<s=kringle for the names"
                  + " of the Java fields. If the ring has values already, choose the names that"
                  + " they have.")
              .formatted(naming.get(), PROPERTY));
    }
  }

  private static Stream<Object> namingsOfJackson3(ApplicationContext context) {
    return context.getBeanProvider(ObjectMapper.class).stream()
        .<Object>map(mapper -> mapper.serializationConfig().getPropertyNamingStrategy())
        .filter(Objects::nonNull);
  }

  /** Spring Boot can still give an application such a mapper, which Kringle does not depend on. */
  private static Stream<Object> namingsOfJackson2(ApplicationContext context) {
    if (!ClassUtils.isPresent(JACKSON_2, context.getClassLoader())) {
      return Stream.empty();
    }
    Class<?> type = ClassUtils.resolveClassName(JACKSON_2, context.getClassLoader());
    Method naming = ClassUtils.getMethod(type, "getPropertyNamingStrategy");
    return context.getBeanProvider(type).stream()
        .flatMap(mapper -> Stream.ofNullable(ReflectionUtils.invokeMethod(naming, mapper)));
  }
}
