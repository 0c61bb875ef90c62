package io.kringle.node.spi.json;

import java.lang.annotation.Annotation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/**
 * Refuses the classes and annotations of Jackson 2's databind, which Jackson 3 ignores: fields
 * would read as null, or be stored without their masking serializer. An annotation may stay beside
 * its counterpart of Jackson 3. Jackson asks these methods about each class and member that it
 * uses.
 */
final class Jackson2Annotations extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1;
  private static final String OLD = "com.fasterxml.jackson.databind.";
  private static final String NEW = "tools.jackson.databind.";

  @Override
  public @Nullable Object findSerializer(MapperConfig<?> config, Annotated annotated) {
    check(annotated);
    return null;
  }

  @Override
  public @Nullable Object findDeserializer(MapperConfig<?> config, Annotated annotated) {
    check(annotated);
    return null;
  }

  @Override
  public @Nullable Object findKeySerializer(MapperConfig<?> config, Annotated annotated) {
    check(annotated);
    return null;
  }

  @Override
  public @Nullable Object findKeyDeserializer(MapperConfig<?> config, Annotated annotated) {
    check(annotated);
    return null;
  }

  @Override
  public boolean hasIgnoreMarker(MapperConfig<?> config, AnnotatedMember member) {
    checkAnnotations(member);
    return false;
  }

  private static void check(Annotated annotated) {
    refuseUnless(
        !annotated.getRawType().getName().startsWith(OLD),
        annotated,
        annotated.getRawType().getName());
    checkAnnotations(annotated);
  }

  private static void checkAnnotations(Annotated annotated) {
    List<String> names =
        annotated.annotations().map(Annotation::annotationType).map(Class::getName).toList();
    for (String name : names) {
      refuseUnless(
          !name.startsWith(OLD) || names.contains(name.replace(OLD, NEW)), annotated, name);
    }
  }

  private static void refuseUnless(boolean isAllowed, Annotated user, String name) {
    if (!isAllowed) {
      String place =
          user instanceof AnnotatedMember member
              ? member.getDeclaringClass().getSimpleName() + "." + member.getName()
              : user.getRawType().getSimpleName();
      throw new IllegalArgumentException(
          "%s uses Jackson 2's %s, and Kringle has Jackson 3; use %s"
              .formatted(place, name, name.replace(OLD, NEW)));
    }
  }
}
