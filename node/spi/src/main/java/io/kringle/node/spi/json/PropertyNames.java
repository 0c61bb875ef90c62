package io.kringle.node.spi.json;

import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.BeanProperty;

/**
 * Relates Jackson's properties to the fields behind them, by the usual conventions: {@code
 * isActive}, {@code mActive} and {@code _active} all belong to the property {@code active}.
 */
final class PropertyNames {
  private static final Pattern PREFIX = Pattern.compile("^(get|set|with|is|m)(?=[A-Z_])");

  private final Set<String> names = new HashSet<>();

  static PropertyNames of(BeanProperty... properties) {
    PropertyNames all = new PropertyNames();
    for (BeanProperty property : properties) {
      all.add(property);
    }
    return all;
  }

  void add(BeanProperty property) {
    add(property.getName());
    if (property.getMember() != null) {
      add(property.getMember().getName());
    }
  }

  void add(String name) {
    names.add(stem(name));
  }

  boolean contain(Field field) {
    return names.contains(stem(field.getName()));
  }

  private static String stem(String name) {
    return PREFIX.matcher(name).replaceFirst("").replaceAll("[-_]", "").toLowerCase(Locale.ROOT);
  }
}
