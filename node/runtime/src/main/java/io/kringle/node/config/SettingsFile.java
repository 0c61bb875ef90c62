package io.kringle.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import io.kringle.common.io.FileFailures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads a node's settings from a configuration file in HOCON format. The settings are in the object
 * {@code kringle}. Other top-level entries, such as variables or the application's own settings,
 * are ignored unless they look like misplaced Kringle settings.
 */
final class SettingsFile {
  private static final int MAX_BYTES = 16 << 20;

  private SettingsFile() {}

  /**
   * Returns the file's settings below {@code kringle}.
   *
   * @throws IllegalArgumentException if the file is unreadable, is not HOCON, or has no such
   *     settings
   * @throws ConfigException if {@code kringle} is not an object
   */
  static Config read(Path file, KnownSettings known) {
    Config all = resolve(file);
    refuseMisplaced(all, known);
    if (!all.hasPath(KnownSettings.ROOT)) {
      throw new IllegalArgumentException(
          "the configuration file " + file + " has no object kringle { … } with settings");
    }
    return all.getConfig(KnownSettings.ROOT);
  }

  /** The parser's message quotes the file, which may hold a secret. So it is not even the cause. */
  private static Config resolve(Path file) {
    try {
      return parse(file).withFallback(location(file)).resolve();
    } catch (ConfigException invalid) {
      String place =
          Optional.ofNullable(invalid.origin()).map(KnownSettings::where).orElse(file.toString());
      throw new IllegalArgumentException(
          "cannot parse the configuration file " + place + ": " + problem(invalid));
    }
  }

  private static String problem(ConfigException invalid) {
    if (invalid instanceof ConfigException.UnresolvedSubstitution) {
      return "a substitution ${…} is undefined or refers to itself";
    }
    return invalid instanceof ConfigException.IO
        ? "it is missing or unreadable"
        : "it is not valid HOCON; check that it is the right file, that brackets and quotes are"
            + " closed, and that values with characters such as ':' are in double quotes";
  }

  /** Defines <code>${CONFIG_DIR}</code>, so that a file can move with the files that it names. */
  private static Config location(Path file) {
    try {
      // A pipe lies in no directory.
      Path directory =
          Files.isRegularFile(file) ? file.toRealPath().getParent() : Path.of("").toAbsolutePath();
      return ConfigFactory.parseMap(
          Map.of("CONFIG_DIR", String.valueOf(directory)), file.toString());
    } catch (IOException unreadable) {
      throw new IllegalArgumentException("cannot read the configuration file " + file, unreadable);
    }
  }

  private static Config parse(Path file) {
    String text = text(file);
    ConfigParseOptions options = ConfigParseOptions.defaults().setAllowMissing(false);
    if (Files.isRegularFile(file)) {
      // Only a parser that opens the file itself finds includes beside it.
      return ConfigFactory.parseFile(
          inFolder(file).toFile(), options.setIncluder(new StrictIncluder(file)));
    }
    // A pipe can be read only once.
    return ConfigFactory.parseString(
        text,
        options
            .setOriginDescription(file.toString())
            .setIncluder(new StrictIncluder(file).withFallback(new WorkingDirectoryIncluder())));
  }

  /** Resolves the includes of a pipe, which lies in no directory. */
  private static final class WorkingDirectoryIncluder implements ConfigIncluder {
    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String what) {
      Path file = inFolder(Path.of(what));
      return ConfigFactory.parseFileAnySyntax(
              file.toFile(), ConfigParseOptions.defaults().setIncluder(new StrictIncluder(file)))
          .root();
    }
  }

  /** HOCON resolves includes against the directory in the file's path, so the path needs one. */
  private static Path inFolder(Path file) {
    return file.getParent() == null ? Path.of(".").resolve(file) : file;
  }

  private static String text(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IllegalArgumentException(
            "the configuration file " + file + " is larger than 16 MiB");
      }
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException notText) {
      throw new IllegalArgumentException(
          "the configuration file " + file + " is not UTF-8", notText);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          "cannot read the configuration file " + file + ": " + FileFailures.explain(unreadable),
          unreadable);
    }
  }

  private static void refuseMisplaced(Config all, KnownSettings known) {
    new TreeMap<>(all.root().withoutKey(KnownSettings.ROOT))
        .forEach((key, value) -> {
          String place = key + " in " + KnownSettings.where(value);
          if (known.contains(key)) {
            throw new IllegalArgumentException(
                "the setting " + place + " is outside kringle { … }, where it has no effect");
          }
          if (value instanceof ConfigObject
              && Suggestions.to(key, List.of(KnownSettings.ROOT)).isPresent()) {
            throw new IllegalArgumentException(
                "unknown object " + place + "; did you mean " + KnownSettings.ROOT + "?");
          }
        });
  }
}
