package io.kringle.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.kringle.auth.Tokens;
import io.kringle.common.io.HomePaths;
import io.kringle.common.io.Logs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Merges a node's settings, and remembers where each was set. In order of precedence: the command
 * line or builder, environment variables, a file, the caller's defaults, {@code reference.conf}. A
 * system property that names a setting is rejected. Immutable.
 */
public final class NodeSettings {
  private static final Logger LOG = Logs.get(NodeSettings.class);

  private static final Pattern LOOPBACK = Pattern.compile("(localhost|127[.\\d]+|\\[::1]):\\d+");

  private final KnownSettings known;
  private final Config settings;
  private final NodeConfig config;

  private NodeSettings(KnownSettings known, Config settings) {
    this.known = known;
    this.settings = settings;
    this.config = NodeConfig.read(settings);
  }

  /**
   * The sources of settings, other than {@code reference.conf}.
   *
   * @param caller names the source of {@code explicit}, such as {@code the command line}
   * @param explicit settings by their name below {@code kringle}, which override all others
   * @param environment the environment variables; empty to ignore them
   * @param file HOCON with an object {@code kringle}
   * @param defaults the caller's defaults, which override only {@code reference.conf}
   */
  public record Sources(
      String caller,
      Map<String, ?> explicit,
      Map<String, String> environment,
      Optional<Path> file,
      Map<String, ?> defaults) {}

  /**
   * Reads and merges the settings.
   *
   * @throws IllegalArgumentException if the file is unreadable, or a setting is unknown or invalid;
   *     the message is one line and names it
   */
  public static NodeSettings read(Sources sources) {
    return read(sources, System.getProperties());
  }

  /** Like {@link #read(Sources)}, with the system properties that would have no effect. */
  public static NodeSettings read(Sources sources, Properties ignored) {
    return read(sources, ignored, "");
  }

  /** Reads the settings for an application, whose name is part of a client's default name. */
  public static NodeSettings read(Sources sources, Properties ignored, String application) {
    KnownSettings known = KnownSettings.read();
    checkProperties(ignored, known).forEach(LOG::warn);
    SettingsEnvironment.warnings(sources.environment(), known).forEach(LOG::warn);
    try {
      Config merged = ConfigFactory.empty();
      for (Config source :
          List.of(
              ConfigFactory.parseMap(sources.explicit(), sources.caller()),
              SettingsEnvironment.read(sources.environment(), known),
              sources
                  .file()
                  .map(file -> SettingsFile.read(file, known))
                  .orElseGet(ConfigFactory::empty))) {
        known.rejectUnknown(source);
        merged = merged.withFallback(source);
      }
      Config own = ConfigFactory.parseMap(sources.defaults(), "default of " + sources.caller());
      known.rejectUnknown(own);
      Config defaults = own.withFallback(known.defaults());
      Config all = merged.withFallback(defaults).resolve();
      if (all.getBoolean("client")) {
        all =
            merged.withFallback(clientDefaults(all, application)).withFallback(defaults).resolve();
      }
      for (String name : known.names()) {
        ConfigValue value = all.getValue(name);
        rejectMisplacedSecret(name, value);
        if (value.unwrapped() instanceof String text && text.startsWith("~")) {
          all =
              all.withValue(
                  name,
                  ConfigValueFactory.fromAnyRef(HomePaths.expand(text)).withOrigin(value.origin()));
        }
      }
      return new NodeSettings(known, all);
    } catch (ConfigException invalid) {
      String firstLine = String.valueOf(invalid.getMessage()).lines().findFirst().orElse("");
      throw new IllegalArgumentException(firstLine, invalid);
    }
  }

  /** Returns whether a value has an access token or a key, so that no error may quote it. */
  public static boolean containsSecret(String text) {
    return containsPem(text) || containsToken(text);
  }

  private static boolean containsPem(String text) {
    return text.contains("-----BEGIN ");
  }

  private static boolean containsToken(String text) {
    return !Tokens.redact(text).equals(text);
  }

  /**
   * The error about a missing file or an invalid value would quote it, and so put the secret into
   * the log.
   */
  private static void rejectMisplacedSecret(String name, ConfigValue value) {
    String text = String.valueOf(value.unwrapped());
    String setting = KnownSettings.ROOT + "." + name + " in ";
    if (containsPem(text)) {
      throw new IllegalArgumentException(
          setting
              + KnownSettings.where(value)
              + " contains a key or certificate: save it in a file, and give the file's name");
    }
    if (!name.startsWith(TokenSettings.SECRET) && containsToken(text)) {
      throw new IllegalArgumentException(
          setting
              + KnownSettings.where(value)
              + " contains an access token, which belongs in kringle.token");
    }
  }

  /**
   * A client listens on any free port, and on all interfaces only if its ring is on other hosts.
   * Its id says nothing to an operator, so it is named after its host.
   */
  private static Config clientDefaults(Config all, String application) {
    boolean isLocal = all.getStringList("seeds").stream().allMatch(LOOPBACK.asMatchPredicate());
    return ConfigFactory.parseMap(
        Map.of(
            "listen", isLocal ? "127.0.0.1:0" : "0.0.0.0:0", "name", ClientNames.of(application)),
        "default of a client");
  }

  /**
   * Rejects system properties that name a setting.
   *
   * @return a warning for each property that only resembles a setting
   */
  static List<String> checkProperties(Properties properties, KnownSettings known) {
    String prefix = KnownSettings.ROOT + ".";
    List<String> warnings = new ArrayList<>();
    for (String name : properties.stringPropertyNames().stream().sorted().toList()) {
      if (!name.startsWith(prefix)) {
        continue;
      }
      String setting = name.substring(prefix.length());
      if (known.contains(setting)) {
        throw new IllegalArgumentException(
            "the system property "
                + name
                + " has no effect: use the builder, the command line, the environment ("
                + SettingsEnvironment.variable(setting)
                + ") or a file");
      }
      Suggestions.to(setting, known.names())
          .map(SettingsEnvironment::variable)
          .map(variable ->
              "Ignoring system property %s; did you mean the environment variable %s?"
                  .formatted(name, variable))
          .ifPresent(warnings::add);
    }
    return warnings;
  }

  public NodeConfig config() {
    return config;
  }

  /** Whether a source other than {@code reference.conf} has set a setting. */
  public boolean isSet(String name) {
    return !settings.getValue(name).origin().equals(known.defaults().getValue(name).origin());
  }

  /** Returns these settings with a data directory. */
  public NodeSettings withData(Path directory, String origin) {
    return new NodeSettings(
        known,
        settings.withValue("data", ConfigValueFactory.fromAnyRef(directory.toString(), origin)));
  }

  /** Returns the effective settings as lines of HOCON, each with its origin in a comment. */
  public List<String> lines() {
    return known.names().stream().map(this::line).toList();
  }

  private String line(String name) {
    ConfigValue value = settings.getValue(name);
    boolean isDefault = !isSet(name);
    String origin = isDefault ? "default" : KnownSettings.where(value);
    String text =
        name.equals(TokenSettings.SECRET) && !isDefault
            ? "\"***\""
            : Tokens.redact(value.render(ConfigRenderOptions.concise()));
    return "%s.%s = %s  # %s".formatted(KnownSettings.ROOT, name, text, origin);
  }
}
