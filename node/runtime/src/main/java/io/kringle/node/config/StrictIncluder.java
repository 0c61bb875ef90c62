package io.kringle.node.config;

import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigObject;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Includes files as HOCON does, but refuses files that are missing or empty. HOCON ignores a
 * missing file, and so all its settings, unless the name is {@code required(…)}.
 */
final class StrictIncluder implements ConfigIncluder {
  private final Path file;
  private final Optional<ConfigIncluder> usual;

  /**
   * Makes an includer. The parser then passes its usual one.
   *
   * @param file the file that is read, for error messages
   */
  StrictIncluder(Path file) {
    this(file, Optional.empty());
  }

  private StrictIncluder(Path file, Optional<ConfigIncluder> usual) {
    this.file = file;
    this.usual = usual;
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return new StrictIncluder(
        file, Optional.of(usual.map(way -> way.withFallback(fallback)).orElse(fallback)));
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String what) {
    ConfigObject included = usual.orElseThrow().include(context, what);
    if (included.isEmpty()) {
      throw new IllegalArgumentException(
          "the configuration file "
              + file
              + " includes '"
              + what
              + "', which is not there or empty");
    }
    return included;
  }
}
