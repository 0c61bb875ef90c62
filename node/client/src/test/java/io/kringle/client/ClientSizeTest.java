package io.kringle.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

/** Checks the runtime class path that Maven resolves for {@code kringle-client}. */
final class ClientSizeTest {
  private static final long MAX_BYTES = 31_000_000;

  private static final String BANNED =
      "(org/rocksdb|io/netty/handler/codec/http2?|io/grpc|org/springframework|ch/qos/logback"
          + "|META-INF/resources|io/kringle/storage/\\w+"
          + "|io/kringle/(http|console|webrtc|grpc|cli|sim|testing|testkit))/.*";

  @Test
  void theClientAndItsDependenciesTakeAtMost31Megabytes() throws IOException {
    long bytes = 0;
    for (Path library : libraries()) {
      bytes += Files.isDirectory(library) ? packedSize(library) : Files.size(library);
    }

    assertThat(bytes).isLessThanOrEqualTo(MAX_BYTES);
  }

  @Test
  void theClientHasNoStorageEngineAndNoServer() throws IOException {
    List<String> files = new ArrayList<>();
    for (Path library : libraries()) {
      files.addAll(files(library));
    }

    assertThat(files).contains("io/kringle/Kringle.class", "io/netty/channel/Channel.class");
    assertThat(files).filteredOn(file -> file.matches(BANNED)).isEmpty();
  }

  private static List<Path> libraries() throws IOException {
    String resolved = Files.readString(Path.of("target/runtime-classpath.txt")).strip();
    return Stream.of(resolved.split(File.pathSeparator, -1)).map(Path::of).toList();
  }

  /** Before the phase {@code package}, Kringle's own modules are directories. */
  private static long packedSize(Path classes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (ZipOutputStream jar = new ZipOutputStream(packed)) {
      for (String file : files(classes)) {
        jar.putNextEntry(new ZipEntry(file));
        Files.copy(classes.resolve(file), jar);
      }
    }
    return packed.size();
  }

  private static List<String> files(Path library) throws IOException {
    if (Files.isDirectory(library)) {
      try (Stream<Path> files = Files.walk(library)) {
        return files
            .filter(Files::isRegularFile)
            .map(file -> library.relativize(file).toString().replace(File.separatorChar, '/'))
            .toList();
      }
    }
    try (ZipFile jar = new ZipFile(library.toFile())) {
      return jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName).toList();
    }
  }
}
