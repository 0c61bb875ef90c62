package io.kringle.common.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads configuration settings into Java records, matching them by component name. The component
 * {@code readLease} is the setting {@code read-lease}, and a nested record is a nested object. A
 * size may omit {@code bytes} from its name, since its value has a unit: {@code maxValueBytes} is
 * {@code max-value = 900 KiB}.
 */
public final class SettingsReader {
  /** The name of the object that holds all settings. */
  public static final String ROOT = "kringle";

  /**
   * The defaults below {@code kringle}, merged from every {@code reference.conf} on the class path.
   * Unlike {@code defaultReference()}, they ignore system properties.
   */
  public static final Config REFERENCE =
      ConfigFactory.defaultReferenceUnresolved(SettingsReader.class.getClassLoader())
          .getConfig(ROOT);

  private static final Pattern CAPITAL = Pattern.compile("([A-Z])");
  private static final Pattern SIZE = Pattern.compile("(.*-)?bytes(-.*)?");
  private static final String UNIT = "-bytes";

  private final Config config;

  /**
   * Creates a record from the defaults.
   *
   * @param path the object that holds its settings, with a trailing dot
   * @param others the values of the components that are not settings, in their order
   */
  public static <T extends Record> T defaults(String path, Class<T> type, Object... others) {
    Iterator<Object> next = List.of(others).iterator();
    return new SettingsReader(REFERENCE).read(path, type, component -> next.next());
  }

  /** Creates a reader of the settings below {@code kringle}. */
  public SettingsReader(Config config) {
    this.config = config;
  }

  /** Returns the settings that this reader reads. */
  public Config config() {
    return config;
  }

  /**
   * Reads a record whose components are all settings.
   *
   * @param path the object that holds the settings, with a trailing dot
   * @throws IllegalArgumentException if a value is invalid; the message names the setting
   */
  public <T extends Record> T read(String path, Class<T> type) {
    return read(
        path,
        type,
        component -> {
          throw new IllegalStateException(
              "the configuration has no setting for the record component "
                  + type
                  + "."
                  + component.getName());
        });
  }

  /**
   * Reads a record, and takes the components that are not settings from {@code defaults}.
   *
   * @throws IllegalArgumentException if a value is invalid; the message names the setting
   */
  public <T extends Record> T read(String path, T defaults) {
    @SuppressWarnings("unchecked") // the class of a T, which has no subclasses
    Class<T> type = (Class<T>) defaults.getClass();
    return read(path, type, component -> valueOf(component, defaults));
  }

  /**
   * Reads a record, and takes the components that are not settings from {@code absent}.
   *
   * @throws IllegalArgumentException if a value is invalid; the message names the setting
   */
  public <T extends Record> T read(
      String path, Class<T> type, Function<RecordComponent, Object> absent) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Object[] values =
        Stream.of(components).map(component -> value(path, component, absent)).toArray();
    try {
      return type.getDeclaredConstructor(types).newInstance(values);
    } catch (InvocationTargetException refused) {
      Throwable reason = refused.getTargetException();
      throw new IllegalArgumentException(ROOT + "." + path + reason.getMessage(), reason);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(type + " is not a public record", impossible);
    }
  }

  private Object value(
      String path, RecordComponent component, Function<RecordComponent, Object> absent) {
    String name = CAPITAL.matcher(component.getName()).replaceAll("-$1").toLowerCase(Locale.ROOT);
    boolean isSize = SIZE.matcher(name).matches();
    String key = path + name;
    if (!config.hasPath(key) && name.endsWith(UNIT)) {
      key = key.substring(0, key.length() - UNIT.length());
    }
    if (!config.hasPath(key)) {
      return absent.apply(component);
    }
    Class<?> type = component.getType();
    if (type.isRecord()) {
      return read(
          key + ".",
          type.asSubclass(Record.class),
          inner -> valueOf(inner, absent.apply(component)));
    }
    return isSize ? size(key, type) : plain(key, type);
  }

  private Object size(String key, Class<?> type) {
    long bytes = config.getBytes(key);
    return type == int.class ? (Object) (int) Math.min(Integer.MAX_VALUE, bytes) : (Object) bytes;
  }

  private Object plain(String key, Class<?> type) {
    if (type == int.class) {
      return config.getInt(key);
    }
    if (type == double.class) {
      return config.getDouble(key);
    }
    if (type == boolean.class) {
      return config.getBoolean(key);
    }
    if (type == Duration.class) {
      return config.getDuration(key);
    }
    if (type == String.class) {
      return config.getString(key);
    }
    if (type == Optional.class) {
      return Optional.of(config.getString(key)).filter(text -> !text.isBlank());
    }
    if (type == List.class) {
      return config.getStringList(key);
    }
    throw new IllegalStateException("kringle." + key + " has the unsupported type " + type);
  }

  private static Object valueOf(RecordComponent component, Object record) {
    try {
      return component.getAccessor().invoke(record);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(component + " has no public accessor", impossible);
    }
  }
}
