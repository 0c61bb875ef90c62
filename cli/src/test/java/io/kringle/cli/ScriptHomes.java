package io.kringle.cli;

import io.kringle.testkit.Checkout;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates checkouts that look freshly built to the script, and run the classes of this JVM. */
final class ScriptHomes {
  static final String SIMULATOR_JAR = "cli/target/lib/kringle-workloads-test.jar";
  private static final String JAR = "cli/target/kringle-cli-test.jar";

  private final Manifest manifest = new Manifest();

  /**
   * Packs the directories of the class path into a jar. Java cannot archive classes from
   * directories, and a command without a class archive starts several times slower.
   */
  ScriptHomes(Path classes) throws IOException {
    List<Path> jars = new ArrayList<>(List.of(classes));
    Set<String> packed = new HashSet<>();
    try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(classes))) {
      for (Path entry : classPath()) {
        if (Files.isDirectory(entry)) {
          pack(entry, jar, packed);
        } else {
          jars.add(entry);
        }
      }
    }
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.put(
        Attributes.Name.CLASS_PATH,
        jars.stream().map(jar -> jar.toUri().toString()).collect(Collectors.joining(" ")));
  }

  private static List<Path> classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .toList();
  }

  private static void pack(Path directory, JarOutputStream jar, Set<String> packed)
      throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = directory.relativize(file).toString();
        if (packed.add(name)) {
          jar.putNextEntry(new JarEntry(name));
          Files.copy(file, jar);
        }
      }
    }
  }

  /** Creates a checkout in a directory, and returns its script. */
  Path create(Path home) throws IOException {
    Files.createDirectories(home.resolve("cli/target/lib"));
    for (String module : List.of("cli", "services/tasks")) {
      Files.createDirectories(home.resolve(module).resolve("src/main"));
      Files.createFile(home.resolve(module).resolve("pom.xml"));
    }
    Files.createFile(home.resolve("pom.xml"));
    try (OutputStream file = Files.newOutputStream(home.resolve(SIMULATOR_JAR))) {
      new JarOutputStream(file, new Manifest()).close();
    }
    Path launcher = Path.of("cli/src/main/bash/launcher.sh");
    Files.createDirectories(home.resolve(launcher).getParent());
    Files.copy(Checkout.root().resolve(launcher), home.resolve(launcher));
    try (OutputStream file = Files.newOutputStream(home.resolve(JAR))) {
      new JarOutputStream(file, manifest).close();
    }
    return Files.copy(Checkout.root().resolve("kringle"), home.resolve("kringle"));
  }

  /** Returns the path of the class archive of a script. */
  static Path archive(Path script) {
    return script.resolveSibling("cli/target/classes-" + Runtime.version().feature() + ".jsa");
  }

  /** Writes a class archive that is newer than the jar, so that the script does not replace it. */
  static Path writeArchive(Path script, String content) throws IOException {
    FileTime built = Files.getLastModifiedTime(script.resolveSibling(JAR));
    // Java makes its archives read-only.
    Files.deleteIfExists(archive(script));
    return Files.setLastModifiedTime(
        Files.writeString(archive(script), content),
        FileTime.from(built.toInstant().plusSeconds(1)));
  }
}
