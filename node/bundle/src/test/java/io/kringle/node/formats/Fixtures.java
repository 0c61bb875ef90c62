package io.kringle.node.formats;

import io.kringle.ring.Id;
import io.kringle.testkit.Checkout;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The data directories that each format's own commit has written. */
final class Fixtures {
  private Fixtures() {}

  /** Unpacks the directory of a format, and returns it. */
  static Path unpack(int format, Path target) throws IOException {
    Path zip = Checkout.root().resolve("tools/upgrade/formats/" + format + "/data.zip");
    try (FileSystem archive = FileSystems.newFileSystem(zip);
        Stream<Path> entries = Files.walk(archive.getPath("/"))) {
      for (Path entry : entries.filter(Files::isRegularFile).toList()) {
        Path file = target.resolve(entry.toString().substring(1));
        Files.createDirectories(file.getParent());
        Files.copy(entry, file);
      }
    }
    Files.write(target.resolve("lock"), new byte[0]);
    return target;
  }

  /** Returns a digest of each file in a directory, by its path. */
  static Map<Path, Id> contents(Path directory) throws IOException {
    Map<Path, Id> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, Id.hash(Files.readAllBytes(file)));
      }
    }
    return contents;
  }
}
