package io.kringle.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Reads a node's settings from environment variables. A variable's name is {@code KRINGLE_} plus
 * the setting's name in upper case, with underscores for dots and hyphens. Lists are
 * comma-separated.
 */
final class SettingsEnvironment {
  static final String PREFIX = "KRINGLE_";

  /**
   * Matches the variables that Kubernetes sets for a service whose name starts with {@code kringle}
   * (see its documentation, "Accessing the Service").
   */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "KRINGLE_(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_\\d+_(TCP|UDP|SCTP)(_.*)?)?)");

  private SettingsEnvironment() {}

  /** Returns the variable of a setting, given its name below {@code kringle}. */
  static String variable(String setting) {
    return PREFIX + setting.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Returns the settings among the variables, or throws if a value is not UTF-8. */
  static Config read(Map<String, String> environment, KnownSettings known) {
    Config read = ConfigFactory.empty();
    for (String setting : known.names()) {
      String variable = variable(setting);
      String text = environment.get(variable);
      if (text != null) {
        if (text.contains("\uFFFD")) {
          throw new IllegalArgumentException(
              "the environment variable " + variable + " is not UTF-8");
        }
        Object value = value(text, known.isList(setting));
        read =
            read.withValue(
                setting, ConfigValueFactory.fromAnyRef(value, "environment " + variable));
      }
    }
    return read;
  }

  private static Object value(String text, boolean isList) {
    return isList
        ? Arrays.stream(text.split(",", -1))
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .toList()
        : text;
  }

  /**
   * Returns a warning for each variable that is not a setting but resembles one, or belongs to an
   * absent module. Other variables with the prefix belong to scripts, images or orchestrators, and
   * are ignored silently.
   */
  static List<String> warnings(Map<String, String> environment, KnownSettings known) {
    // Without the prefix, which would make all short names look alike.
    List<String> names =
        known.names().stream().map(name -> variable(name).substring(PREFIX.length())).toList();
    List<String> warnings = new ArrayList<>();
    for (String variable : new TreeSet<>(environment.keySet())) {
      if (variable.startsWith(PREFIX) && !SERVICE_LINK.matcher(variable).matches()) {
        Artifacts.ofVariable(variable)
            .map(missing -> "Ignoring an environment variable: " + missing.getMessage())
            .or(() -> misspelling(variable, names))
            .ifPresent(warnings::add);
      }
    }
    return warnings;
  }

  private static Optional<String> misspelling(String variable, List<String> names) {
    return intended(variable.substring(PREFIX.length()), names)
        .map(name ->
            "Ignoring unknown environment variable %s; did you mean %s?"
                .formatted(variable, PREFIX + name));
  }

  /** Finds the setting for a misspelling, or for a name with a suffix such as DATA_DIR. */
  private static Optional<String> intended(String given, List<String> names) {
    if (names.contains(given)) {
      return Optional.empty();
    }
    String upper = given.toUpperCase(Locale.ROOT);
    return Suggestions.to(upper, names)
        .or(() -> names.stream().filter(name -> upper.startsWith(name + "_")).findFirst());
  }
}
