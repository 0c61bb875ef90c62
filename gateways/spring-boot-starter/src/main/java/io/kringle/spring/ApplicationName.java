package io.kringle.spring;

import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Finds the name that keeps an application's sessions, caches and locks apart from all others. */
final class ApplicationName {
  private static final String PROPERTY = "spring.application.name";

  private ApplicationName() {}

  /**
   * Returns {@code spring.application.name}, or else the full name of the application's main class.
   *
   * @throws IllegalStateException if it has neither
   */
  static String of(ApplicationContext context) {
    String name = context.getEnvironment().getProperty(PROPERTY, "");
    if (StringUtils.hasText(name)) {
      return name;
    }
    // The class with the method main would be that of a launcher or test runner too often.
    return Stream.of(SpringBootConfiguration.class, EnableAutoConfiguration.class)
        .flatMap(annotation ->
            beanClasses(context)
                .filter(type -> AnnotatedElementUtils.hasAnnotation(type, annotation)))
        .findFirst()
        .map(Class::getName)
        .orElseThrow(() ->
            new IllegalStateException(
                "Kringle cannot tell this application's sessions, caches and locks from those of"
                    + " others, because it has no @SpringBootApplication class: set "
                    + PROPERTY));
  }

  /** Creates no bean. The application's own sources come first. */
  private static Stream<Class<?>> beanClasses(ApplicationContext context) {
    return Arrays.stream(context.getBeanDefinitionNames())
        .<Class<?>>map(bean -> context.getType(bean, false))
        .filter(Objects::nonNull)
        .map(ClassUtils::getUserClass);
  }
}
