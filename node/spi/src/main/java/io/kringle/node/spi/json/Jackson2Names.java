package io.kringle.node.spi.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;

/**
 * Names properties as Jackson 2 does, because stored values have those names: {@code getURL} is
 * {@code url}, and {@code geteMail} is a getter. Jackson 3 has no setting for the first.
 */
final class Jackson2Names extends AccessorNamingStrategy.Provider {
  private static final long serialVersionUID = 1;

  private static final AccessorNamingStrategy.Provider STANDARD =
      new DefaultAccessorNamingStrategy.Provider().withFirstCharAcceptance(true, true);

  @Override
  public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
    return new LowerCase(STANDARD.forPOJO(config, type));
  }

  @Override
  public AccessorNamingStrategy forBuilder(
      MapperConfig<?> config, AnnotatedClass builder, BeanDescription built) {
    return new LowerCase(STANDARD.forBuilder(config, builder, built));
  }

  @Override
  public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
    return new LowerCase(STANDARD.forRecord(config, type));
  }

  private static final class LowerCase extends AccessorNamingStrategy {
    private final AccessorNamingStrategy standard;

    LowerCase(AccessorNamingStrategy standard) {
      this.standard = standard;
    }

    @Override
    public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
      return lowered(standard.findNameForIsGetter(method, name));
    }

    @Override
    public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
      String property = standard.findNameForRegularGetter(method, name);
      // The accessor of a record's component keeps its name.
      return name.equals(property) ? property : lowered(property);
    }

    @Override
    public @Nullable String findNameForMutator(AnnotatedMethod method, String name) {
      return lowered(standard.findNameForMutator(method, name));
    }

    @Override
    public String modifyFieldName(AnnotatedField field, String name) {
      return name;
    }

    private static @Nullable String lowered(@Nullable String property) {
      if (property == null) {
        return null;
      }
      char[] letters = property.toCharArray();
      for (int i = 0; i < letters.length && Character.toLowerCase(letters[i]) != letters[i]; i++) {
        letters[i] = Character.toLowerCase(letters[i]);
      }
      return new String(letters);
    }
  }
}
