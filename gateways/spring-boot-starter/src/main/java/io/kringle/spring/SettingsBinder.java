package io.kringle.spring;

import io.kringle.common.io.Logs;
import io.kringle.node.config.Artifacts;
import io.kringle.node.config.MissingArtifactException;
import io.kringle.node.config.NodeSettings;
import io.kringle.node.config.SettingDescription;
import io.kringle.node.config.Suggestions;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.unit.DataSize;

/**
 * Translates the {@code kringle.*} properties of a Spring environment to the settings of a node.
 */
final class SettingsBinder {
  private static final Logger LOG = Logs.get(SettingsBinder.class);

  private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("kringle");

  /** The starter's own properties, and its groups of properties, which are bound elsewhere. */
  private static final List<String> OF_THE_STARTER =
      List.of("enabled", "mapper", "cache", "session", "shedlock");

  /** Other programs define names in these sources too, as Kubernetes does with KRINGLE_PORT. */
  private static final Set<String> SHARED_SOURCES =
      Set.of(
          StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
          StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

  private final Environment environment;
  private final List<SettingDescription> settings = SettingDescription.all();

  SettingsBinder(Environment environment) {
    this.environment = environment;
  }

  /**
   * Returns the settings that the environment defines, by their name below {@code kringle}.
   *
   * @throws InvalidConfigurationPropertyValueException if a property is not a setting
   * @throws IllegalArgumentException instead, if its value is a secret
   * @throws MissingArtifactException if it is a setting of an absent module
   */
  Map<String, Object> bind() {
    ConfigurationPropertySources.get(environment).forEach(this::checkNames);
    Binder binder = Binder.get(environment);
    Map<String, Object> values = new LinkedHashMap<>();
    for (SettingDescription setting : settings) {
      read(binder, ROOT.append(setting.name()), setting.type())
          .ifBound(value -> values.put(setting.name(), value));
    }
    return values;
  }

  private static BindResult<?> read(
      Binder binder, ConfigurationPropertyName name, SettingDescription.Type type) {
    return switch (type) {
      case LIST -> binder.bind(name, Bindable.listOf(String.class));
      case BOOLEAN -> binder.bind(name, Bindable.of(Boolean.class));
      case INTEGER, DECIMAL ->
          binder.bind(name, Bindable.of(BigDecimal.class)).map(BigDecimal::toString);
      default -> binder.bind(name, Bindable.of(String.class)).map(text -> convert(text, type));
    };
  }

  /** Applies Spring's notation, in which 1MB is 2^20 bytes and PT5S is a duration. */
  private static String convert(String text, SettingDescription.Type type) {
    try {
      return switch (type) {
        case DURATION -> DurationStyle.detectAndParse(text).toNanos() + "ns";
        case SIZE -> String.valueOf(DataSize.parse(text).toBytes());
        default -> text;
      };
    } catch (IllegalArgumentException | ArithmeticException otherNotation) {
      // The node accepts its own notation, such as 8 MiB, and names the setting if it cannot.
      return text;
    }
  }

  private void checkNames(ConfigurationPropertySource source) {
    if (source instanceof IterableConfigurationPropertySource names) {
      boolean isShared =
          source.getUnderlyingSource() instanceof PropertySource<?> underlying
              && SHARED_SOURCES.stream().anyMatch(underlying.getName()::endsWith);
      names.stream()
          .filter(ROOT::isAncestorOf)
          .filter(name -> !isKnown(name, isShared))
          .forEach(name -> reportUnknown(name, source, isShared));
    }
  }

  private boolean isKnown(ConfigurationPropertyName name, boolean isShared) {
    return OF_THE_STARTER.stream().map(ROOT::append).anyMatch(own -> isWithin(name, own))
        || settings.stream().anyMatch(setting -> matches(name, setting, isShared));
  }

  private static boolean isWithin(ConfigurationPropertyName name, ConfigurationPropertyName group) {
    return group.equals(name) || group.isAncestorOf(name);
  }

  private static boolean matches(
      ConfigurationPropertyName name, SettingDescription setting, boolean isShared) {
    ConfigurationPropertyName known = ROOT.append(setting.name());
    if (isShared) {
      // In an environment variable, an underscore stands for a dot or for a dash.
      return letters(name).equals(letters(known));
    }
    return known.equals(name)
        || setting.type() == SettingDescription.Type.LIST
            && known.isParentOf(name)
            && name.isLastElementIndexed();
  }

  private static String letters(ConfigurationPropertyName name) {
    return name.toString().replaceAll("[^a-z]", "");
  }

  private void reportUnknown(
      ConfigurationPropertyName name, ConfigurationPropertySource source, boolean isShared) {
    Optional<MissingArtifactException> missing = Artifacts.ofSetting(name.subName(1).toString());
    if (missing.isPresent()) {
      if (!isShared) {
        throw missing.get();
      }
      LOG.warn("Ignoring a property: {}", missing.get().getMessage());
      return;
    }
    List<String> known =
        Stream.concat(OF_THE_STARTER.stream(), settings.stream().map(SettingDescription::name))
            .toList();
    Optional<String> hint =
        Suggestions.to(name.subName(1).toString(), known)
            .map(near -> "did you mean " + ROOT.append(near) + "?");
    if (isShared) {
      hint.ifPresent(question -> LOG.warn("Ignoring unknown property {}; {}", name, question));
    } else {
      ConfigurationProperty property = source.getConfigurationProperty(name);
      Object value = property == null ? null : property.getValue();
      String reason =
          "Kringle has no such setting; " + hint.orElse("see docs/reference/configuration.md");
      if (NodeSettings.containsSecret(String.valueOf(value))) {
        // Spring reports the other exception with the value, which it looks up itself.
        throw new IllegalArgumentException("Property " + name + " is invalid: " + reason);
      }
      throw new InvalidConfigurationPropertyValueException(name.toString(), value, reason);
    }
  }
}
