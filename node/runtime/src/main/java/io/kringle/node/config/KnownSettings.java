package io.kringle.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.kringle.common.settings.SettingsReader;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The names and defaults of all settings, from {@code reference.conf}. */
final class KnownSettings {
  static final String ROOT = SettingsReader.ROOT;

  private static final KnownSettings INSTALLED = new KnownSettings(SettingsReader.REFERENCE);

  private final Config reference;
  private final Map<String, ConfigValue> leaves = new TreeMap<>();

  /** Names of objects that hold settings, such as {@code store}. */
  private final Set<String> objects = new TreeSet<>();

  private KnownSettings(Config reference) {
    this.reference = reference;
    collect("", reference.root());
  }

  static KnownSettings read() {
    return INSTALLED;
  }

  private void collect(String prefix, ConfigObject object) {
    object.forEach((key, value) -> {
      String name = prefix + ConfigUtil.joinPath(key);
      if (value instanceof ConfigObject nested) {
        objects.add(name);
        collect(name + ".", nested);
      } else {
        leaves.put(name, value);
      }
    });
  }

  Config defaults() {
    return reference;
  }

  /** Returns the names of all settings in alphabetical order, top-level settings first. */
  List<String> names() {
    return leaves.keySet().stream()
        .sorted(Comparator.comparing(name -> name.contains(".")))
        .toList();
  }

  boolean contains(String name) {
    return leaves.containsKey(name);
  }

  boolean isList(String name) {
    ConfigValue value = leaves.get(name);
    return value != null && value.valueType() == ConfigValueType.LIST;
  }

  /**
   * Rejects unknown settings (even empty objects), and a value where an object is expected.
   *
   * @throws IllegalArgumentException with the name and origin of the setting
   */
  void rejectUnknown(Config given) {
    rejectUnknown("", given.root());
  }

  private void rejectUnknown(String prefix, ConfigObject object) {
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(object).entrySet()) {
      String name = prefix + ConfigUtil.joinPath(entry.getKey());
      ConfigValue value = entry.getValue();
      if (objects.contains(name) && value instanceof ConfigObject nested) {
        rejectUnknown(name + ".", nested);
      } else if (objects.contains(name)) {
        throw new IllegalArgumentException(
            ROOT + "." + name + " in " + where(value) + " is an object with settings, not a value");
      } else if (!leaves.containsKey(name)) {
        Optional<MissingArtifactException> missing = Artifacts.ofSetting(name);
        if (missing.isPresent()) {
          throw missing.get();
        }
        throw new IllegalArgumentException(
            "unknown setting " + ROOT + "." + name + " in " + where(value) + suggestion(name));
      }
    }
  }

  static String where(ConfigValue value) {
    return where(value.origin());
  }

  static String where(ConfigOrigin origin) {
    return origin.description().replaceFirst("^file:", "").replaceFirst(": (\\d+)$", ", line $1");
  }

  /** Returns a "did you mean" suffix for an error message, or an empty string. */
  String suggestion(String name) {
    Set<String> all = new TreeSet<>(leaves.keySet());
    all.addAll(objects);
    return Suggestions.to(name, all)
        .map(near -> "; did you mean " + ROOT + "." + near + "?")
        .orElse("");
  }
}
