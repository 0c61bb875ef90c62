package io.kringle.node.config;

import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigObject;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Resolves HOCON includes, but rejects missing or empty files. By default HOCON silently ignores a
 * missing file unless it is {@code required(…)}.
 */
record StrictIncluder(Path file, Optional<ConfigIncluder> delegate) implements ConfigIncluder {
  /** Creates an includer for a file. The parser then supplies its default includer as fallback. */
  StrictIncluder(Path file) {
    this(file, Optional.empty());
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return new StrictIncluder(
        file,
        Optional.of(delegate.map(includer -> includer.withFallback(fallback)).orElse(fallback)));
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String what) {
    ConfigObject included = delegate.orElseThrow().include(context, what);
    if (included.isEmpty()) {
      throw new IllegalArgumentException(
          "the configuration file " + file + " includes '" + what + "', which is missing or empty");
    }
    return included;
  }
}
