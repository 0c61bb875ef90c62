package io.kringle.storage.rocks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table and blob files of a closed database. An open that runs out of space leaves new ones
 * behind, which only a successful open removes, so repeated attempts would take all space that is
 * freed.
 *
 * @param manifest the name and size of the current manifest, which lists the tables in use
 */
record TableFiles(Path directory, String manifest, Set<Path> tables) {

  static TableFiles list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return new TableFiles(
          directory,
          manifest(directory),
          files
              .filter(file -> file.toString().endsWith(".sst") || file.toString().endsWith(".blob"))
              .collect(Collectors.toSet()));
    }
  }

  private static String manifest(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    if (!Files.exists(current)) {
      return "";
    }
    String name = Files.readString(current, StandardCharsets.ISO_8859_1).strip();
    return name.matches("MANIFEST-\\d+")
        ? name + " " + directory.resolve(name).toFile().length()
        : name;
  }

  /** Deletes the tables that were created since this listing, unless the manifest may name them. */
  void deleteNewer() throws IOException {
    TableFiles now = list(directory);
    if (now.manifest.equals(manifest)) {
      for (Path table : now.tables) {
        if (!tables.contains(table)) {
          Files.delete(table);
        }
      }
    }
  }
}
