package io.kringle.node.config;

import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Describes a setting to frameworks that have their own configuration format.
 *
 * @param name the path below {@code kringle}, such as {@code store.timeout}
 * @param type derived from the form of the default value
 * @param defaultValue a string, number, boolean or list, as in {@code reference.conf}
 * @param description the comment in {@code reference.conf}
 */
public record SettingDescription(String name, Type type, Object defaultValue, String description) {
  private static final Pattern TIME = Pattern.compile("\\d+ ?(ms|s|m|h|d)");
  private static final Pattern BYTES = Pattern.compile("\\d+ ?(B|KiB|MiB|GiB)");

  /** The type of a setting's value. */
  public enum Type {
    TEXT,
    BOOLEAN,
    INTEGER,
    DECIMAL,
    DURATION,
    SIZE,
    LIST
  }

  /** Returns the settings of all modules on the class path. */
  public static List<SettingDescription> all() {
    KnownSettings known = KnownSettings.read();
    return known.names().stream().map(name -> of(name, known.defaults().getValue(name))).toList();
  }

  private static SettingDescription of(String name, ConfigValue value) {
    String comment = String.join("", value.origin().comments()).strip();
    return new SettingDescription(name, type(value), value.unwrapped(), comment);
  }

  private static Type type(ConfigValue value) {
    String text = String.valueOf(value.unwrapped());
    return switch (value.valueType()) {
      case LIST -> Type.LIST;
      case BOOLEAN -> Type.BOOLEAN;
      case NUMBER -> text.contains(".") ? Type.DECIMAL : Type.INTEGER;
      default ->
          TIME.matcher(text).matches()
              ? Type.DURATION
              : BYTES.matcher(text).matches() ? Type.SIZE : Type.TEXT;
    };
  }
}
