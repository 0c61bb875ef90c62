package io.kringle;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;

/**
 * Names a generic type, for which Java has no class literal. Create an anonymous subclass:
 *
 * <pre>{@code
 * KringleMap<List<String>> tags = node.store().map("tags", new TypeToken<List<String>>() {});
 * }</pre>
 *
 * @param <T> the type
 */
public abstract class TypeToken<T> {
  private final Type type;

  /**
   * Captures the type argument of the subclass.
   *
   * @throws IllegalArgumentException if the argument is missing or contains a type variable
   */
  protected TypeToken() {
    if (!(getClass().getGenericSuperclass() instanceof ParameterizedType token)
        || token.getRawType() != TypeToken.class
        || hasVariable(token)) {
      throw new IllegalArgumentException(
          "a TypeToken needs a concrete type, as in new TypeToken<List<String>>() {}, but was "
              + getClass().getGenericSuperclass().getTypeName());
    }
    type = token.getActualTypeArguments()[0];
  }

  /** Returns the captured type. */
  public final Type type() {
    return type;
  }

  private static boolean hasVariable(Type type) {
    if (type instanceof ParameterizedType generic) {
      return Arrays.stream(generic.getActualTypeArguments()).anyMatch(TypeToken::hasVariable);
    }
    return type instanceof GenericArrayType array
        ? hasVariable(array.getGenericComponentType())
        : type instanceof TypeVariable<?>;
  }
}
