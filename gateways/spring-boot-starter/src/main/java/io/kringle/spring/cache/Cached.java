package io.kringle.spring.cache;

import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/** Wraps a cached value, because Spring also caches null. */
record Cached(@Nullable Object value) implements Cache.ValueWrapper {
  @Override
  public @Nullable Object get() {
    return value;
  }

  // Justification: Spring's interface leaves the type of a cached value to the caller.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  <T> @Nullable T cast() {
    return (T) value;
  }
}
