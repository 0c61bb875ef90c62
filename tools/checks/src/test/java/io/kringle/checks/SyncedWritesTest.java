package io.kringle.checks;

import static io.kringle.checks.MainClasses.KRINGLE;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.kringle.node.fixture.UnsyncedFile;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds every class that creates or writes files by itself. A file that an acknowledgement or an
 * identity relies on must survive a power failure, which {@code SyncedFiles} and {@code AtomicFile}
 * ensure. Any other such class needs a reason here.
 */
final class SyncedWritesTest {
  private static final Pattern WRITES =
      Pattern.compile(
          "java.nio.file.Files[.](write|create|copy|move|newOutputStream|newBufferedWriter|newByteChannel).*"
              + "|java.nio.file.StandardOpenOption[.](?!READ).*"
              + "|java.io.(FileOutputStream|FileWriter|RandomAccessFile)[.]<init>.*"
              + "|java.io.Print(Stream|Writer)[.]<init>[(]java.(io.File|lang.String).*"
              + "|java.io.File[.](create|mkdir|renameTo).*");

  private static final Pattern TOOLS =
      Pattern.compile("io.kringle.(testkit|bench|beside|samples|cli.demo|cli.sim)[.].*");

  private static final Map<String, String> REASONS =
      Map.ofEntries(
          entry("SyncedFiles", "syncs each change"),
          entry("AtomicFile", "syncs the content, and renames through SyncedFiles"),
          entry("FileIo", "writes pieces of blobs, which BlobFile syncs once they are complete"),
          entry("BlobDirectory", "renames a blob's data, before BlobFile syncs the directory"),
          entry("TargetCopy", "creates a temporary file, which it syncs and renames"),
          entry("TemporaryDirectory", "holds the blobs of a node without a data directory"),
          entry("IntegrityMarker", "appends a note that matters only until a power failure"),
          entry("NumberFile", "writes a lower bound or an estimate, which may be lost"),
          entry("RocksFault", "notes corruption, which the next read would find again"),
          entry("NativeLibrary", "unpacks a library for a moment"),
          entry("LockFiles", "creates a lock file"),
          entry("RingKeyFile", "opens a lock file"),
          entry("RingDirectory", "creates a temporary directory, which SyncedFiles renames"),
          entry("FileFailures", "writes to /dev/full"),
          entry("StandardOutput", "writes to the standard output"));

  private static Stream<JavaAccess<?>> writes(JavaClasses classes) {
    return classes.stream()
        .filter(type -> !TOOLS.matcher(type.getName()).matches())
        .flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(access -> WRITES.matcher(access.getTarget().getFullName()).matches());
  }

  @Test
  void everyClassThatWritesFilesSyncsThemOrHasAReason() {
    Stream<String> writers =
        writes(KRINGLE).map(access -> access.getOriginOwner().getSimpleName()).distinct();

    assertThat(writers).containsExactlyInAnyOrderElementsOf(REASONS.keySet());
  }

  @Test
  void detectsUnsyncedWrites() {
    JavaClasses broken = new ClassFileImporter().importClasses(UnsyncedFile.class);

    assertThat(writes(broken).map(JavaAccess::getName))
        .containsExactlyInAnyOrder("createDirectories", "writeString", "APPEND");
  }
}
