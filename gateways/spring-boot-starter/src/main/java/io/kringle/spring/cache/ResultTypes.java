package io.kringle.spring.cache;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Tests whether a method can return a cached value. Spring does not, so an entry of another release
 * would make the method's caller fail with a {@link ClassCastException}.
 */
final class ResultTypes {
  private ResultTypes() {}

  static boolean canReturn(ResolvableType result, @Nullable Object value) {
    if (isInstance(result, value)) {
      return true;
    }
    // Of an Optional, a future or a publisher, Spring caches the content, or a list of contents.
    Class<?> raw = result.toClass();
    if (raw.getTypeParameters().length != 1 || Iterable.class.isAssignableFrom(raw)) {
      return false;
    }
    ResolvableType content = result.getGeneric(0);
    boolean isSingle = raw == Optional.class || CompletionStage.class.isAssignableFrom(raw);
    return isInstance(content, value)
        || (!isSingle && value instanceof List<?> elements && areInstances(content, elements));
  }

  private static boolean isInstance(ResolvableType type, @Nullable Object value) {
    Class<?> raw = type.toClass();
    if (value == null) {
      return !raw.isPrimitive() || raw == void.class;
    } else if (!ClassUtils.isAssignableValue(raw, value)) {
      return false;
    } else if (value instanceof Collection<?> elements) {
      return areInstances(type.as(Iterable.class).getGeneric(0), elements);
    } else if (value instanceof Map<?, ?> map) {
      return areInstances(type.asMap().getGeneric(0), map.keySet())
          && areInstances(type.asMap().getGeneric(1), map.values());
    }
    return !(value instanceof Optional<?> optional)
        || isInstance(type.getGeneric(0), optional.orElse(null));
  }

  private static boolean areInstances(ResolvableType type, Collection<?> values) {
    return type.toClass() == Object.class
        || values.stream().allMatch(value -> isInstance(type, value));
  }
}
