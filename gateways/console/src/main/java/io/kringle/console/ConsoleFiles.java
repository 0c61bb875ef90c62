package io.kringle.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.http.model.HttpJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Finds the files of the web console on the class path. Any jar may add files below {@code
 * META-INF/kringle/console/}, and list its pages in {@code META-INF/kringle/console-pages}.
 * Thread-safe.
 */
final class ConsoleFiles {
  private static final String DIRECTORY = "META-INF/kringle/console/";
  private static final String REGISTRY = "META-INF/kringle/console-pages";
  private static final String PAGE_LIST = "pages.json";

  /** The only dot precedes the extension, so a name cannot leave the directory. */
  private static final Pattern NAME =
      Pattern.compile("(?:[a-z0-9-]+/){0,4}[a-z0-9-]+\\.(html|js|css|svg|json|md)");

  private static final Map<String, String> TYPES =
      Map.of(
          "html",
          "text/html; charset=utf-8",
          "js",
          "text/javascript; charset=utf-8",
          "css",
          "text/css; charset=utf-8",
          "svg",
          "image/svg+xml",
          "json",
          "application/json",
          "md",
          "text/markdown; charset=utf-8");

  /** These builds import nothing, so they need no import map, which would be an inline script. */
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "lib/preact.js", "META-INF/resources/_static/htm/3.1.1/preact/standalone.module.js",
          "lib/uplot.js", "META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.esm.js",
          "lib/uplot.css", "META-INF/resources/webjars/uplot/1.6.30/dist/uPlot.min.css");

  private final ClassLoader loader;

  /** Holds only files that exist, so the class path bounds its size. */
  private final Map<String, Content> cache = new ConcurrentHashMap<>();

  /** A file with its media type and entity tag. */
  @SuppressWarnings("ArrayRecordComponent") // Justification: never compared or modified.
  record Content(String type, String tag, byte[] bytes) {
    static Content of(String type, byte[] bytes) {
      CRC32 checksum = new CRC32();
      checksum.update(bytes);
      return new Content(type, "\"%x-%x\"".formatted(bytes.length, checksum.getValue()), bytes);
    }
  }

  ConsoleFiles(ClassLoader loader) {
    this.loader = loader;
  }

  /** Returns a file by its path below {@code /console/}; empty if there is none. */
  Optional<Content> find(String name) {
    Matcher valid = NAME.matcher(name);
    if (!valid.matches()) {
      return Optional.empty();
    }
    String type = TYPES.getOrDefault(valid.group(1), "");
    if (name.equals(PAGE_LIST)) {
      return Optional.of(
          cache.computeIfAbsent(name, list -> Content.of(type, HttpJson.write(pages()))));
    }
    return Optional.ofNullable(cache.get(name)).or(() -> load(name, type));
  }

  private Optional<Content> load(String name, String type) {
    URL resource = loader.getResource(LIBRARIES.getOrDefault(name, DIRECTORY + name));
    if (resource == null) {
      return Optional.empty();
    }
    Content content = Content.of(type, read(resource));
    // A file outside a jar is being developed, and an edit should show without a restart.
    if (!resource.getProtocol().equals("file")) {
      cache.put(name, content);
    }
    return Optional.of(content);
  }

  private Set<String> pages() {
    Set<String> pages = new TreeSet<>();
    try {
      for (URL registry : Collections.list(loader.getResources(REGISTRY))) {
        new String(read(registry), UTF_8)
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .forEach(pages::add);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + REGISTRY, e);
    }
    return pages;
  }

  private static byte[] read(URL resource) {
    try (InputStream in = resource.openStream()) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + resource, e);
    }
  }
}
