package io.kringle.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads a node's settings from a configuration file in HOCON format. The settings are in the object
 * {@code kringle}. Other top-level entries, such as variables or the application's own settings,
 * are ignored unless they look like misplaced Kringle settings.
 */
final class SettingsFile {
  private SettingsFile() {}

  /**
   * Returns the file's settings below {@code kringle}.
   *
   * @throws IllegalArgumentException if the file is unreadable or has no such settings
   * @throws ConfigException if it is not HOCON
   */
  static Config read(Path file, KnownSettings known) {
    requireReadable(file);
    Config all =
        ConfigFactory.parseFile(
                inFolder(file).toFile(),
                ConfigParseOptions.defaults()
                    .setAllowMissing(false)
                    .setIncluder(new StrictIncluder(file)))
            .resolve();
    refuseMisplaced(all, known);
    if (!all.hasPath(KnownSettings.ROOT)) {
      throw new IllegalArgumentException(
          "the configuration file " + file + " has no object kringle { … } with settings");
    }
    return all.getConfig(KnownSettings.ROOT);
  }

  /** HOCON resolves includes against the directory in the file's path, so the path needs one. */
  private static Path inFolder(Path file) {
    return file.getParent() == null ? Path.of(".").resolve(file) : file;
  }

  private static void requireReadable(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new IllegalArgumentException("cannot read the configuration file " + file);
    }
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(Files.readAllBytes(file)));
    } catch (CharacterCodingException notText) {
      throw new IllegalArgumentException(
          "the configuration file " + file + " is not UTF-8", notText);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          "cannot read the configuration file " + file + ": " + unreadable.getMessage(),
          unreadable);
    }
  }

  private static void refuseMisplaced(Config all, KnownSettings known) {
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(all.root()).entrySet()) {
      String key = entry.getKey();
      if (key.equals(KnownSettings.ROOT)) {
        continue;
      }
      if (known.contains(key)) {
        throw new IllegalArgumentException(
            "the setting "
                + key
                + " in "
                + KnownSettings.where(entry.getValue())
                + " is outside kringle { … }, where it has no effect");
      }
      if (entry.getValue() instanceof ConfigObject
          && Suggestions.to(key, List.of(KnownSettings.ROOT)).isPresent()) {
        throw new IllegalArgumentException(
            "unknown object "
                + key
                + " in "
                + KnownSettings.where(entry.getValue())
                + "; did you mean "
                + KnownSettings.ROOT
                + "?");
      }
    }
  }
}
